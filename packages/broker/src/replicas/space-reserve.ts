/**
 * Keeps producers from taking the last space of a log directory. A node needs some to change a topic's
 * retention, to stop and to start, which are the ways out of a full disk.
 *
 * Only partitions without other replicas are refused. For the others, a full directory fails over.
 */
import { ignoreDiskError, type World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';

const RESERVE_SHARE_MAX = 0.1;
/** The disk is asked again after this share of the reserve was written. */
const UNCHECKED_SHARE = 0.25;
/** Without a reserve, a changed setting is noticed after this many bytes. */
const UNRESERVED_CHECK_BYTES = 16 * 1024 * 1024;
const CHECK_AGAIN_MS = 100;

type Space = ReturnType<World['disk']['space']>;

export class SpaceReserve {
  readonly #world: World;
  readonly #config: NodeConfig;
  readonly #path: string;
  #uncheckedBytesLeft = 0;
  /** Set while records are refused. */
  #checkAgainMs: number | undefined;

  constructor(world: World, config: NodeConfig, path: string) {
    this.#world = world;
    this.#config = config;
    this.#path = path;
  }

  /** Whether a producer may write so many bytes. */
  admits(bytes: number): boolean {
    this.#uncheckedBytesLeft -= bytes;
    return this.#uncheckedBytesLeft > 0 || this.#check();
  }

  isReached(space: Space): boolean {
    const bytes = this.bytesOf(space);
    return space.totalBytes > 0 && bytes > 0 && space.usableBytes <= bytes;
  }

  bytesOf({ totalBytes }: Space): number {
    const bytes = this.#config.get('log.dir.reserved.bytes');
    return totalBytes > 0 ? Math.floor(Math.min(bytes, totalBytes * RESERVE_SHARE_MAX)) : bytes;
  }

  #check(): boolean {
    const { clock, report } = this.#world;
    const nowMs = clock.monotonicMs();
    const wasFull = this.#checkAgainMs !== undefined;
    if (nowMs < (this.#checkAgainMs ?? nowMs)) return false;
    const space = this.#space();
    const fields = { directory: this.#path, reservedBytes: this.bytesOf(space) };
    if (this.isReached(space)) {
      const advice = 'see "A full disk" in docs/operate/operations.md';
      if (!wasFull)
        report.error('out of disk space; new records are refused for now', { ...fields, advice });
      this.#checkAgainMs = nowMs + CHECK_AGAIN_MS;
      return false;
    }
    if (wasFull) report.info('there is disk space again; new records are accepted', fields);
    this.#checkAgainMs = undefined;
    this.#uncheckedBytesLeft = this.bytesOf(space) * UNCHECKED_SHARE || UNRESERVED_CHECK_BYTES;
    return true;
  }

  /** A disk that does not say has room. If it has failed, the write will show that. */
  #space(): Space {
    try {
      return this.#world.disk.space(this.#path);
    } catch (error) {
      ignoreDiskError(error);
      return { totalBytes: 0, usableBytes: 0 };
    }
  }
}
