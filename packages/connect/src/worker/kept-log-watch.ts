/** Measures the log that a database keeps for a source, in whatever state the connector is. */
import { messageOf } from '../config/properties.ts';
import type { KeptLog } from '../plugin/connector.ts';
import { type ProblemKind, withAdvice } from '../plugin/problem.ts';
import type { Properties } from '../plugin/settings.ts';
import type { ProblemStatus } from '../storage/problem-store.ts';
import { logKept, tooMuchLogKept } from '../tasks/problem-kinds.ts';
import { look } from './looks.ts';
import type { WorkerParts } from './parts.ts';

const EVERY_MS = 30_000;
const TIMEOUT_MS = 20_000;
const MIB = 1024 * 1024;
/** A server has about this much of its log in any case. */
const REMARK_BYTES_MIN = 16 * MIB;

export class KeptLogWatch {
  readonly #parts: WorkerParts;
  readonly #name: string;
  /** The last that is known: a database whose disk is full may no longer answer. */
  last: KeptLog | undefined;

  constructor(parts: WorkerParts, name: string) {
    this.#parts = parts;
    this.#name = name;
  }

  get problems(): ProblemStatus[] {
    const { last } = this;
    if (last === undefined) return [];
    if (isTooMuch(last)) return [problemOf(tooMuchLogKept, last)];
    return last.bytes < REMARK_BYTES_MIN || this.#isReading ? [] : [problemOf(logKept, last)];
  }

  /** Until the signal is aborted. Never rejects. */
  async run(properties: Properties, signal: AbortSignal): Promise<void> {
    const { plugins, report, time } = this.#parts;
    const source = plugins.connectorOf(properties);
    const ask = source?.type === 'source' ? source.keptLog?.bind(source) : undefined;
    if (ask === undefined) return;
    const connector = this.#name;
    do {
      try {
        const before = this.last;
        this.last = await look(this.#parts, properties, ask, { timeoutMs: TIMEOUT_MS, signal });
        if (this.last === undefined || !isTooMuch(this.last) || (before && isTooMuch(before)))
          continue;
        const { code, message, advice } = problemOf(tooMuchLogKept, this.last);
        report.warn(withAdvice(message, advice), { connector, code });
      } catch (error) {
        report.debug('cannot measure the log that is kept', { connector, error: messageOf(error) });
      }
    } while (await time.pause(EVERY_MS, signal));
  }

  get #isReading(): boolean {
    const { configs, statuses } = this.#parts;
    return configs.jobsOf(this.#name).every((id) => statuses.get(id)?.state === 'RUNNING');
  }
}

function isTooMuch({ bytes, bytesMax }: KeptLog): boolean {
  return bytes > bytesMax;
}

/** The size has two digits, since each change is written to the status topic. */
function problemOf({ definition }: ProblemKind, { slot, bytes }: KeptLog): ProblemStatus {
  const { code, severity, advice } = definition;
  const [amount, unit] = bytes < 1024 * MIB ? [bytes / MIB, 'MiB'] : [bytes / MIB / 1024, 'GiB'];
  const message = `the slot ${slot} keeps about ${Number(amount.toPrecision(2))} ${unit} of the database's log`;
  return { code, severity, subject: slot, message, advice };
}
