/**
 * The log of the controller's machine while this node leads the quorum, for one epoch. When another
 * node leads, it accepts nothing more, and those who wait are told.
 */
import type { ClusterEntry } from '@odradek/machines/cluster';
import type { Lead } from '@odradek/raft';
import { errorCode } from '@odradek/wire/errors';
import { BatchBuilder } from '@odradek/wire/records';
import { type MachineLog, MachineLogFailure } from '../../hosting/machine-log.ts';
import { encodeEntry } from '../entry-codec.ts';

/** Larger batches are split: other nodes fetch whole batches. */
const BATCH_BYTES_MAX = 8 * 1024 * 1024;

interface TermLog {
  endOffset(): number;
  committedOffset(): number;
  /** The current level of `metadata.version`. */
  metadataVersion(): number;
  nowMs(): number;
  /** Throws a `MachineLogFailure`. */
  append(batch: Buffer): void;
}

export class Term implements MachineLog<ClusterEntry> {
  readonly epoch: number;
  /** Records before this offset are from earlier epochs. */
  readonly startOffset: number;
  readonly #log: TermLog;
  #failure: MachineLogFailure | undefined;
  onCommitted: (() => void) | undefined;
  onFailure: ((failure: MachineLogFailure) => void) | undefined;

  constructor(lead: Pick<Lead, 'epoch' | 'startOffset'>, log: TermLog) {
    this.epoch = lead.epoch;
    this.startOffset = lead.startOffset;
    this.#log = log;
  }

  get endOffset(): number {
    return this.#log.endOffset();
  }

  get committedOffset(): number {
    return this.#log.committedOffset();
  }

  get isOver(): boolean {
    return this.#failure !== undefined;
  }

  append(entries: readonly ClusterEntry[]): void {
    const timestamp = this.#log.nowMs();
    let builder = new BatchBuilder({ bytesMax: BATCH_BYTES_MAX });
    for (const entry of entries) {
      const value = encodeEntry(entry, this.#log.metadataVersion());
      const record = { timestamp, key: null, value };
      if (!builder.hasRoomFor(record)) {
        this.#appendBatch(builder.build());
        builder = new BatchBuilder({ bytesMax: BATCH_BYTES_MAX });
      }
      builder.append(record);
    }
    if (builder.recordCount > 0) this.#appendBatch(builder.build());
  }

  /** The machine begins with a state that includes the whole log. */
  replay(): void {}

  end(reason: string): void {
    this.fail(new MachineLogFailure(reason, { errorCode: errorCode.NOT_CONTROLLER }));
  }

  fail(failure: MachineLogFailure): void {
    if (this.#failure !== undefined) return;
    this.#failure = failure;
    this.onFailure?.(failure);
  }

  /** Each append lets raft take a step, which may end this term. */
  #appendBatch(batch: Buffer): void {
    if (this.#failure !== undefined) throw this.#failure;
    this.#log.append(batch);
  }
}
