/**
 * The beginning of a tiered log, whose records are only in remote storage. The file `remote-log` keeps
 * what is needed without the store: the start offset, leader epochs and the state of producers.
 *
 * It is durable before local segments are deleted. A start offset that only rises may be saved later.
 * Spec: KIP-405.
 */

import { decodeRemotePart, encodeRemotePart, type RemotePartState } from '@odradek/wire/records';
import type { World } from '@odradek/world';
import { LeaderEpochs } from './epochs.ts';
import { LOG_SUFFIX, parseSegmentFileName } from './file-names.ts';
import type { LogBounds } from './options.ts';
import { rebuildProducers } from './producer-recovery.ts';
import { encodeProducerSnapshot } from './producer-snapshot.ts';
import type { ProducerSnapshots } from './producer-snapshots.ts';
import type { Producers } from './producers.ts';
import type { RetainedSegment } from './retention.ts';
import type { Segments } from './segments.ts';

export const REMOTE_PART_FILE = 'remote-log';
const NO_PRODUCERS: Buffer = Buffer.alloc(0);

interface LocalParts {
  readonly directory: string;
  readonly bounds: LogBounds;
  readonly segments: Segments;
  readonly epochs: LeaderEpochs;
  readonly producers: Producers;
  readonly snapshots: ProducerSnapshots;
}

/** If the file is damaged, all earlier offsets count as remote: a later start would delete them. */
export function readRemotePart(
  { disk, report, clock }: World,
  directory: string,
  names: readonly string[],
): RemotePartState {
  const path = `${directory}/${REMOTE_PART_FILE}`;
  const state = decodeRemotePart(disk.readFile(path) ?? NO_PRODUCERS);
  if (state !== undefined) return state;
  report.warn(
    'a file is damaged; the log start offset is taken from the leader or the remote store',
    { path },
  );
  const first = names
    .map(parseSegmentFileName)
    .find((file) => file?.kind === LOG_SUFFIX && file.stage === '');
  return {
    startOffset: 0,
    endOffset: first?.baseOffset ?? 0,
    maxTimestamp: clock.nowMs(),
    epochs: [],
    producers: NO_PRODUCERS,
  };
}

export class RemotePart {
  readonly #world: World;
  readonly #local: LocalParts;
  #state: RemotePartState | undefined;
  #saved: RemotePartState | undefined;
  #truncations = 0;

  constructor(world: World, local: LocalParts, state: RemotePartState | undefined) {
    this.#world = world;
    this.#local = local;
    this.#saved = state;
    this.#use(state);
  }

  /** Undefined if the whole log is local. */
  get state(): RemotePartState | undefined {
    return this.#state;
  }

  /** Since the log was opened. */
  get truncationCount(): number {
    return this.#truncations;
  }

  /** Of the whole log, to be read only. */
  get epochs(): LeaderEpochs {
    const { epochs } = this.#local;
    if (this.#state === undefined) return epochs;
    const whole = new LeaderEpochs('', this.#state.epochs);
    for (const { epoch, startOffset } of epochs.starts) whole.assign(epoch, startOffset);
    whole.truncateFromStart(this.#state.startOffset);
    return whole;
  }

  /** For retention: all remote records from `baseOffset` on, where their segments are not known. */
  summaryFrom(baseOffset: number): RetainedSegment[] {
    if (this.#state === undefined || baseOffset >= this.#local.bounds.start) return [];
    const { maxTimestamp } = this.#state;
    return [{ baseOffset, size: 0, maxTimestamp, modifiedMs: () => maxTimestamp }];
  }

  /** The state of a replica whose local log begins at `endOffset`, the base offset of a segment. */
  stateAt(endOffset: number): RemotePartState {
    if (this.#state?.endOffset === endOffset) return this.#state;
    const { bounds, segments, snapshots } = this.#local;
    const producers = this.#local.producers.blank();
    const nowMs = this.#world.clock.nowMs();
    rebuildProducers(producers, snapshots, segments, {
      upTo: endOffset,
      logStartOffset: bounds.start,
      nowMs,
    });
    let maxTimestamp = this.#state?.maxTimestamp ?? 0;
    for (const segment of segments.all) {
      if (segment.baseOffset >= endOffset) break;
      maxTimestamp = Math.max(
        maxTimestamp,
        segment.maxTimestamp >= 0 ? segment.maxTimestamp : Math.ceil(segment.modifiedMs()),
      );
    }
    return {
      startOffset: bounds.remoteStart ?? bounds.start,
      endOffset,
      maxTimestamp,
      epochs: this.epochs.starts.filter(({ startOffset }) => startOffset < endOffset),
      producers: encodeProducerSnapshot(producers.states(), producers.count),
    };
  }

  /** Durable on return. */
  replace(state: RemotePartState | undefined): void {
    const { disk } = this.#world;
    if (state !== this.#saved) {
      if (state !== undefined) disk.replaceFile(this.#path, encodeRemotePart(state));
      else {
        disk.remove(this.#path);
        disk.syncDirectory(this.#local.directory);
      }
    }
    this.#saved = state;
    this.#use(state);
  }

  /** Like `replace`, one at a time. False if the log has changed meanwhile. */
  async replaceInBackground(state: RemotePartState, isOpen: () => boolean): Promise<boolean> {
    if (state === this.#saved) return true;
    const { disk } = this.#world;
    const { bounds, directory } = this.#local;
    const [before, start, truncations] = [this.#state, bounds.start, this.#truncations];
    const draft = `${this.#path}.next`;
    const file = disk.open(draft, { create: true, truncate: true });
    try {
      await file.write([encodeRemotePart(state)], 0);
      await file.sync();
    } finally {
      file.close();
    }
    if (
      !isOpen() ||
      before !== this.#state ||
      start !== bounds.start ||
      truncations !== this.#truncations
    )
      return false;
    disk.rename(draft, this.#path);
    // A copy, so that it only counts as saved when its name is durable too.
    this.#saved = { ...state };
    this.#use(state);
    await disk.syncDirectoryInBackground(directory);
    if (!isOpen() || this.#state !== state) return false;
    this.#saved = state;
    return true;
  }

  save(): void {
    this.replace(this.#state);
  }

  deleteBefore(startOffset: number): void {
    const state = this.#state;
    if (state === undefined || startOffset <= state.startOffset) return;
    if (startOffset >= Math.max(state.endOffset, this.#local.bounds.start)) this.replace(undefined);
    else this.#use({ ...state, startOffset });
  }

  /** After the local log was truncated. */
  truncated(): void {
    this.#truncations++;
    const state = this.#state;
    const { start: endOffset, end } = this.#local.bounds;
    if (state === undefined || end >= state.endOffset) return;
    const epochs = state.epochs.filter(({ startOffset }) => startOffset < endOffset);
    const rest =
      endOffset > state.startOffset
        ? { ...state, endOffset, epochs, producers: NO_PRODUCERS }
        : undefined;
    // The local log has changed already, also if the file cannot be written.
    this.#use(rest);
    this.save();
  }

  get #path(): string {
    return `${this.#local.directory}/${REMOTE_PART_FILE}`;
  }

  #use(state: RemotePartState | undefined): void {
    this.#state = state;
    this.#local.bounds.remoteStart = state?.startOffset;
    this.#local.snapshots.remote = state;
  }
}
