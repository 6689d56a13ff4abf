/**
 * Writes the records of a request once, however often and at whichever gateways it arrives: decision 75.
 *
 * The first claim of a key names a producer id and epoch. Every attempt sends the same batches under them, with its
 * caller's login, and the brokers drop those that they have.
 */
import { createHash, hash } from 'node:crypto';
import { type Acknowledgement, isBrokerError, NoSuchPartitionError } from '@odradek/client';
import { HttpError } from '@odradek/rest';
import { partitionForKey } from '@odradek/wire/records';
import { LRUCache } from 'lru-cache';
import type { Session } from '../access/session.ts';
import { UNNAMED, type User } from '../access/sessions.ts';
import { checkWritable } from '../access/topics.ts';
import { codes } from '../base/errors.ts';
import { failureOf, type NewRecord, type Outcome, timeouts } from '../records/writer.ts';
import type { Claim } from './claim.ts';
import type { KeyIndex } from './key-index.ts';
import type { RequestKey } from './request-key.ts';

type Identity = Pick<Claim, 'producerId' | 'producerEpoch' | 'term'>;
type Written = NonNullable<Claim['written']>[number];

interface Attempt {
  readonly session: Session;
  readonly id: string;
  readonly topic: string;
  readonly topicId: string;
  readonly records: readonly NewRecord[];
  readonly contents: RequestKey['contents'];
}

/** With an older view of the log, a claim could come long after the one that it loses against. */
const INDEX_AGE_MS_MAX = 5000;
/** For the time that an attempt takes, and for clocks that differ. */
const MARGIN_MS = 300_000;
const EPOCH_MAX = 0x7ffe;
const IDLE_IDENTITIES_MAX = 1000;
const CLAIMS_MAX = 3;
const TOPIC_ID_LENGTH = 8;

export class KeyedWriter {
  readonly #index: KeyIndex;
  /** Brokers remember each producer id for a day, so one serves many keys, each with an epoch of its own. */
  readonly #idle: Identity[] = [];
  readonly #writable = new LRUCache<string, true>({ max: 10_000, ttl: 15_000 });

  constructor(index: KeyIndex) {
    this.#index = index;
  }

  /** The records are of one topic. Rejects if this attempt has sent nothing. */
  async write(
    { session, user }: { readonly session: Session; readonly user: User },
    records: readonly NewRecord[],
    { key, contents }: RequestKey,
  ): Promise<Outcome[]> {
    const topic = records[0]?.topic ?? '';
    const id = idOf(user, key);
    const found = await session.admin.repeatable.find(topic, timeouts.blockMsMax);
    const topicId = found.id.slice(0, TOPIC_ID_LENGTH);
    const attempt = { session, id, topic, topicId, records, contents };
    const { claim, isOwn } = await this.#claim(attempt, found.partitionCount).catch(
      (error: unknown) => {
        throw failureOf(error);
      },
    );
    const partitions = partitionsOf(attempt, claim.partitionCount);
    if (claim.request !== hashOf(attempt, partitions))
      throw new HttpError(
        codes.keyReused,
        'This idempotency key was used for another request, and this one was not written. Give each request a key of its own.',
      );
    if (claim.term !== session.admin.terms.known(topic))
      throw outcomeUnknown('another site has taken over since');
    if (claim.topicId !== topicId) throw outcomeUnknown('the topic has been recreated since');
    if (claim.written !== undefined) return outcomesOf(attempt, claim, partitions, claim.written);
    const isRepeatable = this.#isRepeatable(records, claim.atMs);
    if (!isOwn && !isRepeatable)
      throw outcomeUnknown('it or its timestamps are too old for the brokers to recognize it');
    const results = await send(attempt, claim, partitions);
    const written = results.filter((each): each is Written => Array.isArray(each));
    if (written.length < results.length) {
      // Another attempt may have succeeded, after which its producer id has got a higher epoch.
      // If the claims cannot be read now, the caller gets the errors of this attempt, and may repeat it.
      await this.#index.catchUp().catch(() => undefined);
      const latest = this.#index.find(claim.id);
      const isSame = latest?.atMs === claim.atMs && latest.request === claim.request;
      return outcomesOf(attempt, claim, partitions, (isSame && latest.written) || results);
    }
    // Without the outcome in the log, a repeat asks the brokers again, so the epoch must stay the latest.
    await this.#index.append({ ...claim, written }).then(
      () => isOwn && isRepeatable && this.#giveBack(claim),
      () => undefined,
    );
    return outcomesOf(attempt, claim, partitions, written);
  }

  /** The claim in force, after making one if there is none. */
  async #claim(
    attempt: Attempt,
    partitionCount: number,
  ): Promise<{ readonly claim: Claim; readonly isOwn: boolean }> {
    const { session, id, topic, topicId, records } = attempt;
    const index = this.#index;
    const { repeatable, terms } = session.admin;
    await this.#checkWritable(session, topic);
    if (index.ageMs > INDEX_AGE_MS_MAX || index.find(id) !== undefined) await index.catchUp();
    for (let count = 0; count < CLAIMS_MAX; count++) {
      const known = index.find(id);
      if (known !== undefined) return { claim: known, isOwn: false };
      index.checkRoom(id);
      const seen = index.offset;
      const request = hashOf(attempt, partitionsOf(attempt, partitionCount));
      const term = terms.known(topic);
      // Old timestamps would make the brokers forget a shared id, and with it the fence against late attempts.
      const shared = this.#isRepeatable(records, Date.now()) ? this.#idle.pop() : undefined;
      const identity = shared?.term === term ? shared : await repeatable.newIdentity();
      const own = {
        id,
        seen,
        atMs: Date.now(),
        request,
        topicId,
        partitionCount,
        ...identity,
        term,
      };
      await index.append(own);
      await index.catchUp();
      const claim = index.find(id);
      if (claim?.producerId === own.producerId && claim.producerEpoch === own.producerEpoch)
        return { claim, isOwn: true };
      this.#giveBack(own);
    }
    throw new HttpError(
      codes.unavailable,
      'The idempotency key could not be stored. Try again with the same key.',
    );
  }

  /** So that a user who may write nothing cannot fill the room for keys. */
  async #checkWritable(session: Session, topic: string): Promise<void> {
    const name = `${session.id} ${topic}`;
    if (this.#writable.has(name)) return;
    await checkWritable(session, topic);
    this.#writable.set(name, true);
  }

  /** Whether the brokers still know the producer of each batch that may have been written. */
  #isRepeatable(records: readonly NewRecord[], claimedMs: number): boolean {
    const { producerMs } = this.#index.times;
    const oldestMs = Date.now() - Math.max(producerMs - MARGIN_MS, producerMs / 2);
    return (
      claimedMs > oldestMs && records.every(({ timestamp = claimedMs }) => timestamp > oldestMs)
    );
  }

  #giveBack({ producerId, producerEpoch, term }: Identity): void {
    if (producerEpoch < EPOCH_MAX && this.#idle.length < IDLE_IDENTITIES_MAX)
      this.#idle.push({ producerId, producerEpoch: producerEpoch + 1, term });
  }
}

interface Failed {
  readonly partition: number;
  readonly error: HttpError;
}

function send(
  { session, topic, records }: Attempt,
  claim: Claim,
  partitions: readonly number[],
): Promise<(Written | Failed)[]> {
  const { repeatable } = session.admin;
  const batches = Map.groupBy(records, (_, index) => partitions[index] ?? 0);
  const options = { timeoutMs: timeouts.deliveryTimeoutMs };
  return Promise.all(
    Array.from(batches, async ([partition, given]): Promise<Written | Failed> => {
      const batch = given.map(({ key = null, value = null, headers, timestamp = claim.atMs }) => ({
        key,
        value,
        headers,
        timestamp,
      }));
      try {
        const done = await repeatable.write({ topic, partition }, batch, claim, options);
        return [partition, done.baseOffset, done.appendTimeMs];
      } catch (error) {
        return { partition, error: batchFailureOf(error) };
      }
    }),
  );
}

function batchFailureOf(error: unknown): HttpError {
  const failure = failureOf(error);
  if (isBrokerError(error, 'INVALID_PRODUCER_EPOCH'))
    return new HttpError(codes.unavailable, 'A repeat has overtaken this request. Send it again.');
  if (failure.code !== codes.tooLarge) return failure;
  return new HttpError(
    codes.tooLarge,
    `${failure.message} With an idempotency key, the records of a partition must fit into one batch.`,
  );
}

function outcomesOf(
  { topic, records }: Attempt,
  { atMs }: Claim,
  partitions: readonly number[],
  results: readonly (Written | Failed)[],
): Outcome[] {
  const byPartition = new Map(
    results.map((each) => [Array.isArray(each) ? each[0] : each.partition, each]),
  );
  const counts = new Map<number, number>();
  return partitions.map((partition, index): Acknowledgement | HttpError => {
    const result = byPartition.get(partition);
    if (result === undefined) return outcomeUnknown('its outcome lacks a partition');
    if (!Array.isArray(result)) return result.error;
    const [, baseOffset, appendTimeMs] = result;
    const before = counts.get(partition) ?? 0;
    counts.set(partition, before + 1);
    const timestamp = appendTimeMs < 0 ? (records[index]?.timestamp ?? atMs) : appendTimeMs;
    return { topic, partition, offset: baseOffset < 0 ? -1 : baseOffset + before, timestamp };
  });
}

/** The same for every attempt. Records without a key go where the idempotency key points. */
function partitionsOf({ id, topic, records }: Attempt, count: number): number[] {
  const keyless = partitionForKey(id, count);
  return records.map(({ partition, key }) => {
    if (partition === undefined) return key ? partitionForKey(key, count) : keyless;
    if (partition < count) return partition;
    throw new NoSuchPartitionError(topic, partition, count);
  });
}

function idOf({ principal }: User, key: string): string {
  if (principal === UNNAMED)
    throw new HttpError(
      codes.badRequest,
      'An idempotency key belongs to a user, and the gateway cannot tell the user of this token. Log in with a JWT or a password.',
    );
  const digest = (text: string, length: number) =>
    hash('sha256', text, 'base64url').slice(0, length);
  return `${digest(principal, 8)}.${digest(JSON.stringify([principal, key]), 22)}`;
}

/** With the partitions, since a new schema can change the bytes of a key between two attempts. */
function hashOf({ topic, contents }: Attempt, partitions: readonly number[]): string {
  const digest = createHash('sha256');
  for (const part of [topic, partitions.join(), ...contents])
    digest.update(`${part.length}:`).update(part);
  return digest.digest('base64url').slice(0, 22);
}

function outcomeUnknown(reason: string): HttpError {
  return new HttpError(
    codes.outcomeUnknown,
    `The gateway cannot tell whether the first request with this idempotency key was written: ${reason}. Nothing was written now. If a repeat in a minute gets this error too, look for the records in the topic, and send missing ones with a new key.`,
  );
}
