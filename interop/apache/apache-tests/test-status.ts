/** Reads and writes `apache-tests/status.tsv`, the expected results of test methods. */
import { existsSync, readFileSync } from 'node:fs';
import type { TestCase } from './test-reports.ts';

type StatusKind = 'pass' | 'later' | 'cannot-apply';

export interface Status {
  readonly kind: StatusKind;
  readonly reason: string;
}

const HEADER = 'method\tstatus\treason\n';
const kinds: readonly StatusKind[] = ['pass', 'later', 'cannot-apply'];

export function readStatuses(file: string): Map<string, Status> {
  const statuses = new Map<string, Status>();
  if (!existsSync(file)) return statuses;
  for (const line of readFileSync(file, 'utf8').split('\n').slice(1)) {
    const [method = '', name = '', reason = ''] = line.split('\t');
    const kind = kinds.find((known) => known === name);
    if (kind !== undefined) statuses.set(method, { kind, reason });
  }
  return statuses;
}

/** Merges the expected results with those of a run. */
export function mergedStatuses(
  known: ReadonlyMap<string, Status>,
  cases: readonly TestCase[],
): Map<string, Status> {
  const merged = new Map(known);
  const byMethod = Map.groupBy(cases, (one) => one.method);
  for (const [method, invocations] of byMethod) {
    const failed = invocations.find((one) => one.outcome === 'failed');
    const aborted = invocations.find((one) => one.outcome === 'aborted');
    const before = known.get(method);
    if (failed !== undefined && before !== undefined && isWrittenByHand(before)) continue;
    if (failed !== undefined) merged.set(method, { kind: 'later', reason: failed.reason });
    else if (aborted !== undefined) {
      merged.set(method, { kind: 'cannot-apply', reason: aborted.reason });
    } else merged.set(method, { kind: 'pass', reason: '' });
  }
  return merged;
}

/** A reason that was written by hand, which a run cannot find out. */
function isWrittenByHand({ kind, reason }: Status): boolean {
  return kind === 'cannot-apply' || (kind === 'later' && reason.startsWith('needs '));
}

export function statusText(statuses: ReadonlyMap<string, Status>): string {
  const lines = [...statuses]
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([method, { kind, reason }]) => `${method}\t${kind}\t${reason}\n`);
  return HEADER + lines.join('');
}
