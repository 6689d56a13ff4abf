/**
 * The log of a machine on a partition of an internal topic that this node leads: `__consumer_offsets`,
 * `__transaction_state` or `__share_group_state`.
 *
 * Entries get their offsets at once. They are written at the end of the turn in one batch, or earlier if
 * the batch is full, and are committed below the high watermark. `machine-host.ts` and
 * `group-partition-host.ts` decide and answer.
 */
import type { VerificationGuard } from '@odradek/log';
import { UnencodableValue } from '@odradek/wire';
import { errorCode, errorName } from '@odradek/wire/errors';
import {
  type CompressionId,
  type TransactionEnd,
  transactionMarkerBatch,
} from '@odradek/wire/records';
import type { World } from '@odradek/world';
import { EntriesRefused, type MachineLog, MachineLogFailure } from '../hosting/machine-log.ts';
import type { Replica } from '../replicas/replica.ts';
import { EntryBatch } from './entry-batch.ts';
import type { EntryCodec, KeyAndValue } from './entry-codec.ts';
import { type EntryReader, PartitionReplay } from './partition-replay.ts';

/** Flushes logs at the end of the turn. */
export interface EndOfTurn {
  addLog(log: { flush(): void }): void;
}

export interface PartitionLogOptions<Entry> {
  readonly codec: EntryCodec<Entry>;
  /** Read for each new batch. */
  readonly compression: () => CompressionId;
  /** The number of bytes to read at once while loading, such as offsets.load.buffer.size. */
  readonly loadBytesMax: number;
}

/** The transaction that entries belong to. */
export interface TransactionalAppend {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Proves that the transaction's coordinator knows of this partition. */
  readonly guard: VerificationGuard;
}

/** How many reads to do before other tasks get their turn. */
const LOAD_STEPS_AT_ONCE = 4;

export class PartitionLog<Entry> implements MachineLog<Entry> {
  readonly replica: Replica;
  readonly #world: World;
  readonly #endOfTurn: EndOfTurn;
  readonly #options: PartitionLogOptions<Entry>;
  readonly #leaderEpoch: number;
  #batch: EntryBatch | undefined;
  #awaitsRepair = false;
  #isFlushQueued = false;
  #failure: MachineLogFailure | undefined;
  onCommitted: (() => void) | undefined;
  onFailure: ((failure: MachineLogFailure) => void) | undefined;

  constructor(
    world: World,
    replica: Replica,
    endOfTurn: EndOfTurn,
    options: PartitionLogOptions<Entry>,
  ) {
    this.#world = world;
    this.replica = replica;
    this.#endOfTurn = endOfTurn;
    this.#options = options;
    this.#leaderEpoch = replica.leaderEpoch;
  }

  get endOffset(): number {
    return this.#batch?.nextOffset ?? this.replica.endOffset;
  }

  get committedOffset(): number {
    return this.replica.highWatermark;
  }

  /** False once the partition has another leader or leader epoch than when this log was created. */
  get isCurrent(): boolean {
    const { closed, isLeader, leaderEpoch, log } = this.replica;
    if (this.#awaitsRepair && log.integrity.damages.length === 0) return false;
    return !closed && isLeader && leaderEpoch === this.#leaderEpoch;
  }

  /** If damage is the cause, the log is current only until its repair: then it is loaded again. */
  loadFailed(): void {
    this.#awaitsRepair = this.replica.log.integrity.damages.length > 0;
  }

  replay(apply: (entry: Entry, offset: number) => void): void | Promise<void> {
    return this.load({
      entry: (entry, { recordOffset }) => apply(entry, recordOffset),
      transactionEnded: () => {},
    });
  }

  /** Like `replay`, but also reports the ends of transactions. A small log is loaded when it returns. */
  load(reader: EntryReader<Entry>): void | Promise<void> {
    const { codec, loadBytesMax } = this.#options;
    const options = { report: this.#world.report, bytesMax: loadBytesMax };
    const replay = new PartitionReplay(this.replica.log, codec, reader, options);
    if (this.#loadSome(replay)) return undefined;
    return new Promise((resolve, reject) => {
      const goOn = (): void => {
        try {
          if (this.#loadSome(replay)) resolve();
          else this.#world.clock.after(0, goOn);
        } catch (error) {
          reject(error);
        }
      };
      this.#world.clock.after(0, goOn);
    });
  }

  append(entries: readonly Entry[]): void {
    if (this.#failure !== undefined) throw this.#failure;
    // There are no empty batches.
    if (entries.length === 0) return;
    this.#requireInSyncReplicas();
    const records = this.#encode(entries);
    this.#batchFor(records).add(records, this.#world.clock.nowMs());
    if (this.#isFlushQueued) return;
    this.#isFlushQueued = true;
    this.#endOfTurn.addLog(this);
  }

  /**
   * Appends entries that take effect when the producer's transaction is committed. Returns 0, or an
   * error code if the transaction does not allow it; then nothing was appended. Throws like `append`.
   */
  appendInTransaction(entries: readonly Entry[], transaction: TransactionalAppend): number {
    if (this.#failure !== undefined) throw this.#failure;
    if (entries.length === 0) return errorCode.NONE;
    this.#requireInSyncReplicas();
    const records = this.#encode(entries);
    this.#writeBatch();
    // Sequence numbers are not used here; Kafka writes 0.
    const { producerId, producerEpoch, guard } = transaction;
    const producer = {
      producerId,
      producerEpoch,
      baseSequence: 0,
      isTransactional: true,
    };
    const batch = this.#newBatch(producer);
    if (!batch.hasRoomFor(records)) throw new EntriesRefused('entries are larger than a batch');
    batch.add(records, this.#world.clock.nowMs());
    return this.#write(batch.build(), { guard });
  }

  /** Appends the marker that ends a transaction. Returns and throws like `appendInTransaction`. */
  endTransaction(end: TransactionEnd, transactionVersion: number): number {
    if (this.#failure !== undefined) throw this.#failure;
    this.#requireInSyncReplicas();
    this.#writeBatch();
    const marker = transactionMarkerBatch({ timestampMs: this.#world.clock.nowMs() }, end);
    return this.#write(marker, { transactionVersion });
  }

  /** Appends the batch of this turn. Called at the end of the turn. */
  flush(): void {
    this.#isFlushQueued = false;
    if (this.#failure !== undefined) return;
    try {
      this.#writeBatch();
    } catch (error) {
      // `onFailure` has been called, and no caller expects this error.
      if (!(error instanceof MachineLogFailure)) throw error;
    }
  }

  /** Refuses further entries and discards unwritten ones, without calling `onFailure`. */
  close(failure: MachineLogFailure): void {
    this.#failure ??= failure;
    this.#batch = undefined;
  }

  /** Returns true when everything is loaded. */
  #loadSome(replay: PartitionReplay<Entry>): boolean {
    for (let step = 0; step < LOAD_STEPS_AT_ONCE; step++) {
      if (this.#failure !== undefined) throw this.#failure;
      if (!replay.step()) continue;
      // The log may end with uncommitted entries, which answers may depend on.
      this.#whenCommitted(this.replica.endOffset);
      return true;
    }
    return false;
  }

  /**
   * Checked before entries are applied, because they could not be rolled back. A batch begun before
   * replicas fell behind is still written.
   */
  #requireInSyncReplicas(): void {
    if (!this.replica.lacksInSync) return;
    this.#world.mark?.('coordinator: too few replicas in sync');
    throw new EntriesRefused('too few replicas are in sync', {
      errorCode: errorForClients(errorCode.NOT_ENOUGH_REPLICAS),
    });
  }

  #encode(entries: readonly Entry[]): KeyAndValue[] {
    try {
      return entries.map((entry) => this.#options.codec.encode(entry));
    } catch (cause) {
      if (!(cause instanceof UnencodableValue)) throw cause;
      throw new EntriesRefused('an entry cannot be written', { cause });
    }
  }

  /** The batch of this turn, or a new one if the records do not fit. */
  #batchFor(records: readonly KeyAndValue[]): EntryBatch {
    if (this.#batch?.hasRoomFor(records)) return this.#batch;
    const isTooLarge = !this.#newBatch().hasRoomFor(records);
    if (isTooLarge) throw new EntriesRefused('entries are larger than a batch');
    this.#writeBatch();
    this.#batch = this.#newBatch();
    return this.#batch;
  }

  #newBatch(producer?: ConstructorParameters<typeof EntryBatch>[0]['producer']): EntryBatch {
    const { config, endOffset } = this.replica.log;
    return new EntryBatch({
      baseOffset: endOffset,
      bytesMax: Math.min(config.maxMessageBytes, config.segmentBytes),
      compression: this.#options.compression(),
      ...(producer === undefined ? {} : { producer }),
    });
  }

  #writeBatch(): void {
    const batch = this.#batch;
    if (batch === undefined) return;
    this.#batch = undefined;
    const error = this.#write(batch.build(), {});
    if (error !== errorCode.NONE) throw this.#failed(error);
  }

  /** Appends to the replica, which writes at the end of the turn. */
  #write(
    batch: Buffer,
    options: { readonly guard?: VerificationGuard; readonly transactionVersion?: number },
  ): number {
    if (!this.isCurrent) throw this.#failed(errorCode.NOT_LEADER_OR_FOLLOWER);
    const leaderEpoch = this.#leaderEpoch;
    const result = this.replica.append(batch, { origin: 'coordinator', leaderEpoch, ...options });
    if (result.errorCode !== errorCode.NONE) return result.errorCode;
    this.#whenCommitted(result.lastOffset + 1);
    return errorCode.NONE;
  }

  #whenCommitted(offset: number): void {
    this.replica.whenCommitted(offset, (error) => {
      if (this.#failure !== undefined) return;
      if (error !== errorCode.NONE) this.#failed(error);
      else this.onCommitted?.();
    });
  }

  #failed(error: number): MachineLogFailure {
    if (this.#failure !== undefined) return this.#failure;
    const { topic, partition } = this.replica;
    const failure = new MachineLogFailure(
      `${topic}-${partition} accepts no more records: error ${error}`,
      {
        errorCode: errorForClients(error),
      },
    );
    this.close(failure);
    this.#world.mark?.('coordinator: partition lost with entries under way');
    // Leaders change in every restart, and the clients then ask the new coordinator.
    const level = error === errorCode.NOT_LEADER_OR_FOLLOWER ? 'info' : 'warn';
    this.#world.report[level]('a coordinator can no longer write to its partition', {
      topic,
      partition,
      error: errorName(error),
    });
    this.onFailure?.(failure);
    return failure;
  }
}

/** Converts errors of the log to those that clients of a coordinator expect. */
function errorForClients(error: number): number {
  switch (error) {
    case errorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case errorCode.NOT_ENOUGH_REPLICAS:
    case errorCode.REQUEST_TIMED_OUT:
      return errorCode.COORDINATOR_NOT_AVAILABLE;
    case errorCode.NOT_LEADER_OR_FOLLOWER:
    case errorCode.KAFKA_STORAGE_ERROR:
      return errorCode.NOT_COORDINATOR;
    case errorCode.MESSAGE_TOO_LARGE:
    case errorCode.RECORD_LIST_TOO_LARGE:
    case errorCode.INVALID_FETCH_SIZE:
      return errorCode.UNKNOWN_SERVER_ERROR;
    default:
      return error;
  }
}
