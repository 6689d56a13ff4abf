/**
 * One round of a standby site: it asks the active site for a recovery point and its definitions, and stores the
 * point before that one once the link has copied it. The coordinating broker calls it, and it may be cut off anywhere.
 */
import type { LinkedTopicStatus } from '@odradek/client/any-world';
import type { SyncReport } from '@odradek/wire/links';
import { SITE_LINK, type TakenPoint } from '@odradek/wire/sites';
import { attempt, type SyncParts } from '../links/sync-run.ts';

interface Candidate {
  readonly point: TakenPoint;
  /** By the monotonic clock. */
  readonly askedMs: number;
}

/** Definitions are also stored again without a change at the active site, which undoes changes made here. */
const DEFINITIONS_AGE_MS_MAX = 30_000;
/** Each attempt holds back commits at the active site, and one that fails does so for longer. */
const PAUSE_AFTER_FAILURE_MS = 1500;
/** An election at either site fails a few rounds. */
const PATIENCE_MS = 10_000;
const TIMEOUT_MS = 5000;

export class SiteFollower {
  readonly #parts: SyncParts;
  #defined = { checksum: -1, atMs: 0 };
  #candidate: Candidate | undefined;
  #succeededMs: number;

  constructor(parts: SyncParts) {
    this.#parts = parts;
    this.#succeededMs = this.#nowMs;
  }

  async sync(): Promise<Omit<SyncReport, 'ageMs'>> {
    const { world, signal } = this.#parts;
    const run = { problems: [] as string[] };
    await attempt(run, 'recovery point', () => this.#round(run));
    if (run.problems.length === 0) this.#succeededMs = this.#nowMs;
    else await world.clock.sleep(PAUSE_AFTER_FAILURE_MS, signal);
    const isLasting = this.#defined.checksum < 0 || this.#nowMs - this.#succeededMs >= PATIENCE_MS;
    return { problems: isLasting ? run.problems : [], existing: [], skipped: [], activeGroups: [] };
  }

  async #round(run: { readonly problems: string[] }): Promise<void> {
    const { source, target, signal, pair } = this.#parts;
    const how = { signal, timeoutMs: TIMEOUT_MS };
    const [link] = await target.links.describe(SITE_LINK, how);
    const askedMs = this.#nowMs;
    const isFresh = askedMs - this.#defined.atMs < DEFINITIONS_AGE_MS_MAX;
    const point = await source.site.takePoint(pair(), isFresh ? this.#defined.checksum : -1, how);
    if (point.definitions !== null) await this.#define(point);
    if (point.problem !== null) return void run.problems.push(`recovery point: ${point.problem}`);
    const before = this.#candidate;
    const verdict =
      before === undefined ? 'unusable' : verdictOn(before.point, point, link?.topics ?? []);
    if (verdict === 'incomplete') return;
    this.#candidate = { point, askedMs };
    const isStored =
      before !== undefined && verdict === 'copied' && (await this.#store(before, true));
    if (!isStored) await this.#store(this.#candidate, false);
  }

  async #define({ definitions, checksum, metadataOffset }: TakenPoint): Promise<void> {
    const { target, signal, pair } = this.#parts;
    const { pairId, term, ownUsers: keptUsers } = pair();
    const body = { pairId, term, metadataOffset, definitions, keptUsers, point: null };
    while (!(await target.site.follow(body, { signal }))) signal.throwIfAborted();
    this.#defined = { checksum, atMs: this.#nowMs };
  }

  #store(
    { point: { metadataOffset, isFinal, topics }, askedMs }: Candidate,
    isCopied: boolean,
  ): Promise<boolean> {
    const { target, signal, pair } = this.#parts;
    const { pairId, term } = pair();
    const point = { isCopied, isFinal, topics, ageMs: Math.ceil(this.#nowMs - askedMs) };
    // A late repetition would make the point seem younger than it is.
    return target.site.follow(
      { pairId, term, metadataOffset, definitions: null, point },
      { signal, timeoutMs: TIMEOUT_MS },
    );
  }

  get #nowMs(): number {
    return this.#parts.world.clock.monotonicMs();
  }
}

/** `later` was taken after the copies were described, and tells what has happened to the logs while they were copied. */
function verdictOn(
  point: TakenPoint,
  later: TakenPoint,
  copies: readonly LinkedTopicStatus[],
): 'copied' | 'incomplete' | 'unusable' {
  const laterById = new Map(later.topics.map(({ topicId, partitions }) => [topicId, partitions]));
  const copiesById = new Map(copies.map(({ topicId, partitions }) => [topicId, partitions]));
  let isCopied = true;
  for (const { topicId, partitions } of point.topics) {
    for (const [index, { leaderEpoch, stableOffset, endOffset }] of partitions.entries()) {
      const now = laterById.get(topicId)?.[index];
      // The topic was deleted.
      if (now === undefined) continue;
      const { state, copiedOffset = -1 } = copiesById.get(topicId)?.[index] ?? {};
      // Another leader may have other records, and compaction may have dropped values that the point needs.
      if (
        now.leaderEpoch !== leaderEpoch ||
        now.compactedOffset > stableOffset ||
        state === 'FAILED'
      )
        return 'unusable';
      isCopied &&= state === 'MIRRORING' && copiedOffset >= endOffset;
    }
  }
  return isCopied ? 'copied' : 'incomplete';
}
