/** What one check works with: a prepared place, and the means to wait and to cause an outage. */
import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { ConfigError, DataError, PermanentError } from '../../data/errors.ts';
import type { Properties } from '../../plugin/settings.ts';
import type { Row } from './rows.ts';
import type { Place, Subject } from './subject.ts';

const PAUSE_MS = 20;
/** So that a machine that stalls for the whole timeout fails no check. */
const LOOKS_MIN = 20;

export interface Scene<Own extends Subject = Subject> {
  readonly subject: Own;
  readonly place: Place;
  readonly properties: Properties;
  /** The edge values and random values that the subject does not leave out. */
  readonly values: readonly Row[];
  readonly seed: number;
}

export function newPlace(rows: readonly Row[], signal: AbortSignal): Place {
  const types = [...new Set(rows.map(({ type }) => type))];
  return { name: `contract_${randomBytes(4).toString('hex')}`, types, signal };
}

/** `complaint` says what is still wrong, or is undefined. After the timeout it is thrown. */
export async function waitFor(
  { subject }: Scene,
  complaint: () => string | undefined | Promise<string | undefined>,
): Promise<void> {
  const dueMs = performance.now() + (subject.timeoutMs ?? 60_000);
  for (let looks = 1; ; looks++) {
    const wrong = await complaint();
    if (wrong === undefined) return;
    if (looks >= LOOKS_MIN && performance.now() > dueMs) throw new Error(wrong);
    await delay(PAUSE_MS);
  }
}

export async function duringOutage(scene: Scene, work: () => Promise<void>): Promise<void> {
  const restore = await scene.subject.interrupt?.(scene.place);
  try {
    await work();
  } finally {
    await restore?.();
  }
}

/** Whether a worker leaves the task failed after this error. */
export function endsTask(error: unknown): boolean {
  return [ConfigError, DataError, PermanentError].some((type) => error instanceof type);
}

export function complaintOf(problems: ReadonlyMap<string, string>): string | undefined {
  if (problems.size === 0) return undefined;
  return `the connector works, but its status says: ${[...problems.values()].join('; ')}`;
}
