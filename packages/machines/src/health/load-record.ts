/**
 * How a broker's own disk and processor have done lately. A broker that is slow because it does much
 * work is loaded, not sick: moving that work would only load another one.
 */
import { median, NO_PEER, type Symptom } from './symptoms.ts';

/** All but `waitingMs` only grow. */
export interface LoadTotals {
  readonly atMs: number;
  /** The time in which the event loop stood still. */
  readonly stalledMs: number;
  readonly cpuMs: number;
  /** Of the writes to logs that have ended. */
  readonly writeCount: number;
  readonly slowWriteCount: number;
  readonly writeMs: number;
  readonly writtenBytes: number;
  /** The age of the oldest write or sync that has not ended. */
  readonly waitingMs: number;
}

interface Period {
  readonly endMs: number;
  /** Undefined without writes. */
  readonly meanWriteMs: number | undefined;
  readonly slowWriteCount: number;
  readonly writingShare: number;
  readonly stalledShare: number;
  readonly cpuShare: number;
  readonly bytesPerMs: number;
}

const WINDOW_MS = 5000;
/** One long pause must not decide, also if the window has nothing else. */
const PERIODS_MIN = 3;
export const SLOW_WRITE_MS = 100;
/** With this many slow writes, a period lasts so long that there is no time to wait for further ones. */
const DECISIVE_WRITES_MIN = 3;
const STALLED_SHARE_MAX = 0.5;
/** A process that gets this share of a core is not starved. */
const BUSY_CPU_SHARE = 0.2;
/** From 20 MB a second on, the disk or the network may be slow because it is full. */
const BUSY_BYTES_PER_MS = 20_000;
/** Lower levels are not reported. */
const LEVEL_MIN = 0.25;

export class LoadRecord {
  #last: LoadTotals | undefined;
  #periods: Period[] = [];
  /** Of the last period with writes, however long ago. */
  #lastWriteMs = 0;

  add(totals: LoadTotals): void {
    const last = this.#last;
    this.#last = totals;
    if (last === undefined || totals.atMs <= last.atMs) return;
    const period = periodOf(last, totals);
    this.#lastWriteMs = period.meanWriteMs ?? this.#lastWriteMs;
    const periods = [...this.#periods, period];
    const firstKept = periods.length - PERIODS_MIN;
    this.#periods = periods.filter(
      ({ endMs }, index) => index >= firstKept || totals.atMs - endMs < WINDOW_MS,
    );
  }

  get isMovingMuchData(): boolean {
    return this.#median('bytesPerMs') >= BUSY_BYTES_PER_MS;
  }

  symptom(): Symptom | undefined {
    if (this.isMovingMuchData) return undefined;
    const writes = this.#periods.flatMap(({ meanWriteMs }) => meanWriteMs ?? []);
    const last = this.#periods.at(-1);
    const lastMs =
      (last?.slowWriteCount ?? 0) >= DECISIVE_WRITES_MIN ? (last?.meanWriteMs ?? 0) : 0;
    const disk = Math.max(lastMs, writes.length < PERIODS_MIN ? 0 : median(writes)) / SLOW_WRITE_MS;
    const stalledShare = this.#median('stalledShare');
    const isBusy = this.#median('cpuShare') >= BUSY_CPU_SHARE;
    const level = Math.max(disk, isBusy ? 0 : stalledShare / STALLED_SHARE_MAX);
    if (level < LEVEL_MIN) return undefined;
    // Many calls of the disk are synchronous, so a slow one stalls the event loop too.
    const isDisk =
      disk >= 1 ||
      this.#lastWriteMs >= SLOW_WRITE_MS ||
      this.#median('writingShare') >= stalledShare / 2;
    return { cause: isDisk ? 'slow-disk' : 'slow-processor', peerId: NO_PEER, level };
  }

  #median(figure: Exclude<keyof Period, 'meanWriteMs'>): number {
    const periods = this.#periods;
    return periods.length < PERIODS_MIN ? 0 : median(periods.map((period) => period[figure]));
  }
}

function periodOf(from: LoadTotals, to: LoadTotals): Period {
  const perMs = (figure: keyof LoadTotals): number =>
    (to[figure] - from[figure]) / (to.atMs - from.atMs);
  const count = to.writeCount - from.writeCount;
  const endedMs = count === 0 ? 0 : (to.writeMs - from.writeMs) / count;
  // A write that has just begun says nothing, and one of a stalled process could not end.
  const waitingMs = to.waitingMs - (to.stalledMs - from.stalledMs);
  const isWaiting = waitingMs >= SLOW_WRITE_MS;
  return {
    endMs: to.atMs,
    meanWriteMs: isWaiting ? Math.max(endedMs, waitingMs) : count === 0 ? undefined : endedMs,
    slowWriteCount: to.slowWriteCount - from.slowWriteCount,
    writingShare: perMs('writeMs'),
    stalledShare: perMs('stalledMs'),
    cpuShare: perMs('cpuMs'),
    bytesPerMs: perMs('writtenBytes'),
  };
}
