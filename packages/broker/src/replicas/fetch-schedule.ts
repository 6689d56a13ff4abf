/**
 * Keeps the partitions of a fetcher in their states: those that are part of every fetch, and those that
 * are not fetched now, because of an error, a quota or their reconciliation.
 */
import { exponentialMs, type World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import { DelayedPartitions } from './delayed-partitions.ts';
import type { FetchState, FollowedPartition } from './followed-partition.ts';
import { FollowerSession } from './follower-session.ts';

export const RETRY_MS = 50;

export class FetchSchedule {
  readonly session: FollowerSession = new FollowerSession();
  readonly #config: NodeConfig;
  readonly #delayed: DelayedPartitions;
  #fetchingCount = 0;

  /** `wake` is called when the delay of some partitions has ended, and after `wakeAt`. */
  constructor({ clock }: World, config: NodeConfig, wake: () => void) {
    this.#config = config;
    this.#delayed = new DelayedPartitions(clock, (due) => {
      for (const followed of due) this.fetch(followed);
      wake();
    });
  }

  /** Whether no partition is fetched now. */
  get isEmpty(): boolean {
    return this.#fetchingCount === 0;
  }

  fetch(followed: FollowedPartition): void {
    this.leave(followed, 'fetching');
    this.#fetchingCount++;
    this.session.add(followed);
  }

  /** Stops fetching the partition, which has this new state. */
  leave(followed: FollowedPartition, state: FetchState): void {
    if (followed.state === 'fetching') {
      this.#fetchingCount--;
      this.session.remove(followed);
    }
    this.#delayed.delete(followed);
    followed.state = state;
  }

  delay(followed: FollowedPartition, delayMs: number): void {
    this.leave(followed, 'delayed');
    this.#delayed.add(followed, delayMs);
  }

  delayAfterError(followed: FollowedPartition): void {
    this.delay(followed, this.retryMs(followed.errors++));
  }

  /** Short at first, since most errors pass when the leader has the same metadata. */
  retryMs(errors: number): number {
    const longestMs = this.#config.get('replica.fetch.backoff.ms');
    return exponentialMs(Math.min(errors, 10), RETRY_MS, longestMs);
  }

  wakeAt(atMs: number): void {
    this.#delayed.wakeAt(atMs);
  }

  stop(): void {
    this.#delayed.stop();
  }
}
