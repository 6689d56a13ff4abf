/**
 * Executes a script on our log, and formats the results like `LogTwin.java`.
 */
import { crc32 } from 'node:zlib';
import { defaultLogConfig, Log, type LogConfig, type LogOptions } from '@odradek/log';
import {
  batchBaseOffset,
  batchBaseSequence,
  batchBaseTimestamp,
  batchCompression,
  batchLastOffset,
  batchLeaderEpoch,
  batchMaxTimestamp,
  batchPositions,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
  batchSize,
  hasDeleteHorizon,
  type RecordView,
  readRecords,
} from '@odradek/wire/records';
import type { Clock, Timer, World } from '@odradek/world';
import { nodeWorld } from '@odradek/world/node';
import { letterOf, type Step } from './script.ts';

export class Twin {
  readonly #world: World;
  readonly #clock: ScriptClock;
  readonly #options: Omit<LogOptions, 'recoveryPoint' | 'logStartOffset' | 'cleanShutdown'>;
  log: Log;

  constructor(directory: string, config: Partial<LogConfig>, startMs: number) {
    this.#clock = new ScriptClock(startMs);
    this.#world = { ...nodeWorld({}), clock: this.#clock };
    this.#options = {
      directory,
      topic: 'twin',
      partition: 0,
      config: { ...defaultLogConfig, ...config },
      producerRules: { producerIdExpirationMs: 86_400_000, verifyTransactions: false },
    };
    this.log = this.#open(0, 0, false);
  }

  get nowMs(): number {
    return this.#clock.nowMs();
  }

  /** Executes a step, and returns what Apache's log should print. */
  async take(step: Step): Promise<string> {
    const outcome = await this.#outcome(step);
    await this.log.written();
    return `${letterOf(step)} ${outcome}${this.#state()}`;
  }

  async close(): Promise<void> {
    await this.log.close({ clean: true });
  }

  async #outcome(step: Step): Promise<string> {
    const { log } = this;
    switch (step.type) {
      case 'append':
        return this.#append(step);
      case 'now':
        this.#clock.set(step.nowMs);
        return '';
      case 'roll':
        log.roll();
        return '';
      case 'truncate':
        await log.truncateTo(step.offset);
        return '';
      case 'startAt':
        await log.truncateFullyAndStartAt(step.offset);
        return '';
      case 'deleteRecords':
        log.deleteRecordsBefore(step.offset);
        log.applyRetention(log.endOffset);
        return '';
      case 'beginEpoch':
        log.beginEpoch(step.epoch);
        return '';
      case 'endOfEpoch': {
        const end = log.offsetForLeaderEpoch(step.epoch);
        return end.endOffset < 0 ? '-' : `${end.epoch}:${end.endOffset}`;
      }
      case 'atTimestamp': {
        const found = log.offsetForTimestamp(step.timestamp);
        if (found === undefined) return '-';
        return `${found.timestamp}@${found.offset}/${found.leaderEpoch}`;
      }
      case 'aborted':
        return log
          .abortedTransactions(step.from, step.to)
          .map((t) => `${t.producerId}:${t.firstOffset}..${t.lastOffset}<${t.lastStableOffset}`)
          .join(' ');
      case 'compact':
        return this.#compact();
      case 'reopenClean':
        await log.close({ clean: true });
        this.log = this.#open(log.logStartOffset, log.endOffset, true);
        return '';
      case 'reopenAfterKill':
        // Apache writes this file with each change, but we do it when the log is synced.
        await log.sync();
        await log.close({ clean: false });
        this.log = this.#open(log.logStartOffset, 0, false);
        return '';
    }
  }

  /** A checksum of the remaining records, and the number of segments. */
  async #compact(): Promise<string> {
    const { log } = this;
    const lastStableOffset = log.lastStableOffset(log.endOffset);
    if (log.compactor.bounds(lastStableOffset).dirtyBytes === 0) return '-';
    const result = await log.compactor.run({
      lastStableOffset,
      dedupeBytesMax: 24 * 1_000_000,
      loadFactor: 0.9,
      chunkBytes: 10_000,
      throttle: () => undefined,
    });
    if (result.type !== 'done') return result.type;
    return `${result.endOffset} ${this.#contents(result.endOffset)}`;
  }

  /** A checksum of all batches and records, independent of compression. */
  #contents(cleanedTo: number): string {
    const { log } = this;
    const lines: string[] = [];
    for (let next = log.segments.first.baseOffset; ;) {
      const bytes = readFrom(log, next);
      if (bytes.length === 0) break;
      for (const at of batchPositions(bytes)) {
        next = batchLastOffset(bytes, at) + 1;
        // We keep the emptied last batch of a cleaning; Kafka does so only at the high watermark.
        if (batchRecordCount(bytes, at) === 0 && next === cleanedTo) continue;
        lines.push(batchLine(bytes, at));
        const end = at + batchSize(bytes, at);
        for (const record of readRecords(bytes, at, end)) lines.push(recordLine(record));
      }
    }
    const text = Buffer.from(lines.join(''), 'latin1');
    return `${lines.length} ${crc32(text)}`;
  }

  #append(step: Step & { type: 'append' }): string {
    const { origin, leaderEpoch, transactionVersion } = step;
    // The log modifies its input.
    const records = Buffer.from(step.records);
    const result = this.log.append(records, { origin, leaderEpoch, transactionVersion });
    if (result.errorCode !== 0 && origin === 'replication') return 'error';
    if (result.errorCode !== 0) return `error ${result.errorCode}`;
    const mark = result.duplicate ? ' duplicate' : '';
    return `${result.firstOffset}..${result.lastOffset} t${result.logAppendTimeMs}${mark}`;
  }

  #state(): string {
    const { log } = this;
    const stable = log.lastStableOffset(log.endOffset);
    return (
      ` | ${log.logStartOffset}..${log.endOffset} stable ${stable}` +
      ` segments ${log.segmentCount} epoch ${log.latestEpoch}`
    );
  }

  #open(logStartOffset: number, recoveryPoint: number, cleanShutdown: boolean): Log {
    const cleanedOffset = this.log?.compactor.cleanedOffset ?? -1;
    return Log.open(this.#world, {
      ...this.#options,
      cleanedOffset,
      logStartOffset,
      recoveryPoint,
      cleanShutdown,
    });
  }
}

/** From the position of this offset on, even if that is before the log start. */
function readFrom(log: Log, offset: number): Buffer {
  const from = Math.max(offset, log.logStartOffset);
  return log.read(from, { bytesMax: 1 << 20, upTo: log.endOffset, minOneBatch: true }).records;
}

function batchLine(bytes: Buffer, at: number): string {
  const horizon = hasDeleteHorizon(bytes, at) ? batchBaseTimestamp(bytes, at) : -1;
  const fields = [
    batchBaseOffset(bytes, at),
    batchLastOffset(bytes, at),
    batchLeaderEpoch(bytes, at),
    batchCompression(bytes, at),
    batchMaxTimestamp(bytes, at),
    batchProducerId(bytes, at),
    batchProducerEpoch(bytes, at),
    batchBaseSequence(bytes, at),
    batchRecordCount(bytes, at),
    horizon,
  ];
  return `${fields.join(',')}\n`;
}

function recordLine({ offset, timestamp, key, value, headerCount }: RecordView): string {
  const hex = (bytes: Buffer | null): string => bytes?.toString('hex') ?? '-';
  return `${offset},${timestamp},${hex(key)},${hex(value)},${headerCount}\n`;
}

/**
 * A clock that only the script advances. Timers never fire: deleted files are removed when the log
 * closes.
 */
class ScriptClock implements Clock {
  #nowMs: number;

  constructor(nowMs: number) {
    this.#nowMs = nowMs;
  }

  set(nowMs: number): void {
    this.#nowMs = nowMs;
  }

  nowMs(): number {
    return this.#nowMs;
  }

  monotonicMs(): number {
    return this.#nowMs;
  }

  after(): Timer {
    return { cancel: (): void => {} };
  }

  atEndOfTurn(task: () => void): void {
    queueMicrotask(task);
  }

  sleep(): Promise<void> {
    return Promise.resolve();
  }
}
