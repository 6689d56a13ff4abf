/** Waits until a sink has committed to its table, or says why it does not. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Admin } from '@odradek/client';
import type { AskWorker } from '@odradek/operations/apply';
import { describeTables } from '@odradek/operations/iceberg';
import type { Context } from '../process/context.ts';
import { Progress } from '../process/progress.ts';
import { connectorNameOf, listSinks, problemsOf, type SinkProblem } from './sinks.ts';

export type Beginning =
  | { readonly type: 'committed'; readonly lagRecords: number | undefined }
  | { readonly type: 'no-records' }
  | { readonly type: 'halted'; readonly problems: readonly string[] };

const LOOK_MS = 250;
/** The status may still be that of the settings before, or of a rebalance. */
const PROBLEM_MS = 3000;

export async function untilFirstCommit(
  topic: string,
  { admin, ask }: { readonly admin: Admin; readonly ask: AskWorker },
  { signal }: Context,
): Promise<Beginning> {
  const name = connectorNameOf(topic);
  const progress = new Progress();
  const startMs = performance.now();
  let wellMs = startMs;
  try {
    for (;;) {
      const sink = (await listSinks(ask)).get(name);
      const tables = await describeTables(admin, { topic, nowMs: Date.now(), how: { signal } });
      const table = tables.find(({ connector }) => connector === name);
      const problems: readonly SinkProblem[] =
        sink === undefined
          ? [{ kind: 'halted', text: `${name} has been deleted.` }]
          : problemsOf(sink, topic);
      // Without its reports, a commit would never be seen.
      const grave = problems.filter(
        ({ kind, code }) => kind === 'halted' || code === 'iceberg.lag-unknown',
      );
      const nowMs = performance.now();
      if (grave.length === 0) {
        wellMs = nowMs;
        if (table?.hasBegun) return { type: 'committed', lagRecords: table.condition?.lagRecords };
        if (problems.some(({ code }) => code === 'iceberg.no-records'))
          return { type: 'no-records' };
      } else if (nowMs - wellMs > PROBLEM_MS)
        return { type: 'halted', problems: grave.map(({ text }) => text) };
      const waiting = table?.condition ? `, ${table.condition.lagRecords} records to copy` : '';
      const seconds = Math.round((nowMs - startMs) / 1000);
      progress.update(() => `${topic}: waiting for the first commit${waiting} (${seconds} s)`);
      await sleep(LOOK_MS, undefined, { signal });
    }
  } finally {
    progress.end();
  }
}
