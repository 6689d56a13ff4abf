/**
 * The metadata on this node's disk: the log and the snapshots before it, and a snapshot that is
 * being fetched from the leader. It reads entries for the image, and control records for raft.
 */
import { applyEntry, type ClusterEntry, newClusterState } from '@odradek/machines/cluster';
import type { Answer, LogPosition, LogView, QuorumFact } from '@odradek/raft';
import type { World } from '@odradek/world';
import { type Checkpoint, readCheckpoint } from '../checkpoint-file.ts';
import { MetadataLog, type MetadataLogOptions } from '../metadata-log.ts';
import { Snapshots } from '../snapshots.ts';
import { CommittedMark } from './committed-mark.ts';
import { StoredLogView } from './log-view.ts';
import { missingInQuorum } from './metadata-conflict.ts';
import { factsAt, factsIn, readEntries } from './quorum-records.ts';
import { SnapshotDownload } from './snapshot-download.ts';
import { canDescendFrom } from './snapshot-lineage.ts';

export type ReadEntries = (apply: (entry: ClusterEntry) => void) => void;

const nothing: Buffer = Buffer.alloc(0);
const RESET_FILE = 'replicas-unverified';

export class StoredMetadata {
  readonly directory: string;
  readonly committed: CommittedMark;
  readonly log: MetadataLog;
  readonly snapshots: Snapshots;
  /** Epochs and offsets, for raft. */
  readonly view: LogView;
  readonly #world: World;
  readonly #download: SnapshotDownload;
  #snapshotFacts: readonly QuorumFact[] = [];

  constructor(world: World, options: MetadataLogOptions) {
    this.#world = world;
    this.log = new MetadataLog(world, options);
    this.directory = options.directory;
    this.committed = new CommittedMark(world.disk, options.directory);
    this.committed.lowerTo(this.log.endOffset);
    this.snapshots = new Snapshots(world.disk, options.directory);
    this.view = new StoredLogView(this.log, this.snapshots);
    this.#download = new SnapshotDownload(world.disk, this.snapshots);
  }

  /** Reads the latest snapshot. Answers the offset at which the log goes on. */
  async load(apply: (entry: ClusterEntry) => void): Promise<number> {
    const { latest } = this.snapshots;
    this.log.checkEnd(latest?.offset ?? 0);
    if (latest === undefined) return 0;
    this.readSnapshot(latest, apply);
    if (latest.offset > this.log.endOffset) await this.log.startAt(latest.offset);
    this.log.deleteDamageBefore(latest.offset);
    return latest.offset;
  }

  /** Everything below was committed, as far as this disk knows. */
  get knownCommittedOffset(): number {
    return Math.max(this.committed.offset, this.snapshots.latest?.offset ?? 0);
  }

  /** Whether this node's replicas may have been written under other metadata than this. */
  get wasReset(): boolean {
    return this.#world.disk.status(`${this.directory}/${RESET_FILE}`) !== undefined;
  }

  markReset(): void {
    this.#world.disk.replaceFile(`${this.directory}/${RESET_FILE}`, nothing);
  }

  /** All replicas were compared with their leaders. */
  forgetReset(): void {
    this.#world.disk.remove(`${this.directory}/${RESET_FILE}`);
  }

  /** The control records of the snapshot that was read last. */
  get snapshotFacts(): readonly QuorumFact[] {
    return this.#snapshotFacts;
  }

  /** The control records of the latest snapshot and the log after it. */
  facts(): readonly QuorumFact[] {
    const facts = [...this.#snapshotFacts];
    this.log.readBatches(this.snapshots.latest?.offset ?? 0, (buffer, at) => {
      facts.push(...factsAt(buffer, at));
    });
    return facts;
  }

  /** Reads entries of the log, which should be committed: others may be truncated. */
  read(from: number, to: number, apply: (entry: ClusterEntry) => void): void {
    const range = { from, to };
    this.log.readBatches(from, (buffer, at) => readEntries(buffer, at, range, apply), to);
  }

  /** The epoch of the last record before `offset`. */
  epochBefore(offset: number): number {
    return Math.max(0, this.log.epochOf(offset - 1));
  }

  /** The bytes that are sent with raft's answer. */
  bytesFor(answer: Answer): Buffer {
    if (answer.type === 'fetch' && answer.records !== undefined) {
      return this.log.read(answer.records.fetchOffset, answer.records.bytes);
    }
    if (answer.type !== 'fetch-snapshot' || answer.snapshotId === undefined) return nothing;
    return this.snapshots.read(answer.snapshotId, answer.position, answer.bytes);
  }

  /** Appends records from the leader of `epoch`; answers the control records among them. */
  appendFetched(batches: Buffer, epoch: number): readonly QuorumFact[] {
    const from = this.log.endOffset;
    const refused = this.log.appendFromLeader(batches, epoch);
    if (refused !== undefined) {
      this.#world.report.warn('received invalid metadata records from the leader', {
        reason: refused,
      });
    }
    return [...factsIn(batches, { from, to: this.log.endOffset })];
  }

  async truncate(offset: number): Promise<void> {
    if (offset < this.knownCommittedOffset) throw missingInQuorum(this.directory, offset);
    this.#world.mark?.('quorum: uncommitted records truncated');
    this.#world.report.info('truncating uncommitted records of the metadata log', { offset });
    await this.log.truncateTo(offset);
  }

  /** Removes records that are or may be committed. */
  async setAsideFrom(offset: number): Promise<void> {
    this.#world.mark?.('quorum: records set aside');
    this.markReset();
    await this.log.truncateTo(offset, (directory) =>
      this.#world.report.warn(
        'the quorum has gone on from older metadata; later records of this node are set aside',
        { offset, directory },
      ),
    );
    this.committed.lowerTo(offset);
  }

  /** Stores a piece of a snapshot from the leader. */
  takePiece(id: LogPosition, position: number, bytes: Uint8Array): void {
    this.#download.take(id, position, bytes);
  }

  /** Removes the pieces: the rest will not come. */
  dropPieces(): void {
    this.#download.drop();
  }

  /** The snapshot is complete, and replaces the log. */
  async finishSnapshot(id: LogPosition): Promise<void> {
    if (this.knownCommittedOffset > 0) this.#checkLineage(this.#download.partOf(id));
    this.#world.mark?.('quorum: snapshot replaces the log');
    this.#download.finish(id);
    await this.log.startAt(id.offset);
  }

  #checkLineage(path: string): void {
    const [own, snapshot] = [newClusterState(), newClusterState()];
    const { latest } = this.snapshots;
    if (latest !== undefined) this.#readState(latest, (entry) => applyEntry(own, entry));
    this.read(latest?.offset ?? 0, this.knownCommittedOffset, (entry) => applyEntry(own, entry));
    readCheckpoint(this.#world.disk, path, (entry) => applyEntry(snapshot, entry));
    if (!canDescendFrom(snapshot, own)) throw missingInQuorum(this.directory, this.log.startOffset);
    this.#world.mark?.('quorum: snapshot replaces committed records');
    // That is no proof, so the replicas are compared too.
    this.markReset();
  }

  /** Calls `apply` for the entries of a snapshot, and keeps its control records. */
  readSnapshot(id: LogPosition, apply: (entry: ClusterEntry) => void): void {
    const { kraftVersion: level, voters } = this.#readState(id, apply);
    const offset = id.offset - 1;
    const facts: QuorumFact[] = [{ type: 'kraft-version', offset, level: level ?? 0 }];
    if (voters !== undefined) facts.push({ type: 'voters', offset, voters });
    this.#snapshotFacts = facts;
  }

  /** The entries of the snapshot at offset 0 are no state: the first leader appends them (KIP-1170). */
  #readState(id: LogPosition, apply: (entry: ClusterEntry) => void): Checkpoint {
    const path = this.snapshots.pathOf(id);
    return readCheckpoint(this.#world.disk, path, id.offset === 0 ? () => undefined : apply);
  }

  async close(options: { readonly clean: boolean }): Promise<void> {
    this.#download.drop();
    this.committed.close();
    await this.log.close(options);
  }
}
