/**
 * The requests of a share consumer to one broker that leads partitions of it: fetches, which may carry
 * acknowledgements, and acknowledgements alone. One request at a time, as share sessions demand.
 *
 * Spec: ShareFetch, ShareAcknowledge; KIP-932, KIP-1222.
 */

import {
  type Decoded,
  type Encodable,
  errorCode,
  hasUnseenTag,
  isRetriable,
  unseenTags,
} from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { Cluster } from '../cluster/cluster.ts';
import { backoffMs } from '../cluster/retry.ts';
import { keyOf } from '../cluster/topic-partition.ts';
import { BrokerError, ClientError, ProtocolError, UnsupportedError } from '../errors/errors.ts';
import type { BrokerConnection } from '../net/connection.ts';
import { type AcknowledgementBatch, type Acquired, isRenewal } from './acquired.ts';
import type { ShareConsumerSettings } from './options.ts';
import type { Outcome } from './results.ts';
import { type SharedPartition, ShareSession } from './session.ts';

export type FetchAnswer = Decoded<typeof wire.shareFetch.response>;

interface LeaderEvents {
  /** Acknowledgements were accepted or refused; `isDone` when no more of these records are pending. */
  onResult(
    acquired: Acquired,
    batches: readonly AcknowledgementBatch[],
    result: Outcome & { readonly isDone: boolean },
  ): void;
}

interface Sending {
  readonly acquired: Acquired;
  readonly batches: readonly AcknowledgementBatch[];
  /** Undefined for what is too late to be sent. */
  readonly sentMs?: number;
}
/** What both answers begin with. */
interface Heading {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly acquisitionLockTimeoutMs: number;
}
type AcknowledgedTopic = Encodable<typeof wire.shareAcknowledge.request>['topics'];

/** Since which version of both requests locks can be renewed, and records limited. */
const VERSION_OF_4_2 = 2;

/** From this delivery on a record is near Kafka's default limit of 5. Members are not told the limit. */
const DELIVERY_COUNT_HIGH = 3;

/** After these the records are with another broker, or nowhere: their locks are gone. */
const lossCodes: ReadonlySet<number> = new Set([
  errorCode.NOT_LEADER_OR_FOLLOWER,
  errorCode.FENCED_LEADER_EPOCH,
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorCode.UNKNOWN_TOPIC_ID,
]);

export class Leader {
  readonly id: number;
  /** The request that is under way. */
  task: Promise<void> | undefined;
  /** Nothing is asked before: a pause after a failure. */
  notBeforeMs = 0;
  /** When the acknowledgements have to be sent. */
  dueMs: number = Number.POSITIVE_INFINITY;
  readonly #cluster: Cluster;
  readonly #settings: ShareConsumerSettings;
  readonly #member: { readonly id: string; readonly lane: string };
  readonly #events: LeaderEvents;
  readonly #session = new ShareSession();
  readonly #unsent = new Set<Acquired>();
  readonly #underWay = new Set<Acquired>();
  #connection: BrokerConnection | undefined;
  #lockMs = 0;
  #mayRenew = true;
  /** Whether the broker counts the delivery of a record that is given back, as Apache Kafka does. */
  #countsUnseen = false;
  #isCareful = false;
  #failures = 0;

  constructor(
    id: number,
    cluster: Cluster,
    settings: ShareConsumerSettings,
    member: { readonly id: string; readonly lane: string },
    events: LeaderEvents,
  ) {
    this.id = id;
    this.#cluster = cluster;
    this.#settings = settings;
    this.#member = member;
    this.#events = events;
  }

  /** In which session records are acquired now. */
  get session(): number {
    return this.#session.number;
  }

  /** How long records are locked; 0 before the first answer. */
  get lockMs(): number {
    return this.#lockMs;
  }

  /**
   * Whether records are fetched one by one, and only for a reader that waits: the last ones were near
   * their delivery limit, and this broker would drop the next ones unseen if the consumer closed.
   */
  get isCareful(): boolean {
    return this.#isCareful;
  }

  /** Whether giving these back may use up one of their last attempts. */
  endangers(acquired: Acquired): boolean {
    return this.#countsUnseen && acquired.deliveryCountMax >= DELIVERY_COUNT_HIGH;
  }

  /** One fetch has brought these. */
  noteFetched(all: readonly Acquired[]): void {
    if (all.length > 0) this.#isCareful = all.some((acquired) => this.endangers(acquired));
  }

  get hasUnsent(): boolean {
    return this.#unsent.size > 0;
  }

  /** Those with acknowledgements that are not answered yet. */
  get pending(): readonly Acquired[] {
    return [...this.#unsent, ...this.#underWay];
  }

  isPending(acquired: Acquired): boolean {
    return this.#unsent.has(acquired) || this.#underWay.has(acquired);
  }

  /** Whether the session lasts in which these were acquired: with it the broker gives them back. */
  holds({ session }: Acquired): boolean {
    return session === this.#session.number && this.#connection?.isOpen === true;
  }

  /**
   * Whether these can be handed out. Where locks cannot be renewed they are also when it is too late:
   * a record that is locked again and again without being seen would be given up in the end.
   */
  canHandOut(acquired: Acquired): boolean {
    if (acquired.isGivenBack()) return false;
    return this.holds(acquired) && !(this.#mayRenew && acquired.isLate(this.#nowMs()));
  }

  /** Some of these were acknowledged. */
  note(acquired: Acquired): void {
    if (this.#unsent.has(acquired)) return;
    this.#unsent.add(acquired);
    this.dueMs = Math.min(this.dueMs, this.#nowMs() + this.#settings.acknowledgeWaitMsMax);
  }

  /** Whether a fetch of these partitions can carry all acknowledgements. */
  canCarry(wanted: readonly SharedPartition[]): boolean {
    const places = new Set(wanted.map(({ topicId, partition }) => keyOf(topicId, partition)));
    for (const acquired of this.#unsent) {
      if (acquired.hasRenewals || !this.holds(acquired)) return false;
      // The fetch may acquire them again, and a repetition would then give back that delivery too.
      if (acquired.hasUnsentUnseen) return false;
      if (!places.delete(keyOf(acquired.topicId, acquired.partition))) return false;
    }
    return true;
  }

  async fetch(
    wanted: readonly SharedPartition[],
    { waitMsMax, recordsMax }: { readonly waitMsMax: number; readonly recordsMax: number },
  ): Promise<FetchAnswer> {
    const settings = this.#settings;
    const connection = await this.#connect();
    const version = connection.versionOf(wire.shareFetch);
    if (settings.hasRecordLimit && version < VERSION_OF_4_2) {
      throw new UnsupportedError('the broker does not support acquireMode record_limit');
    }
    const { added, forgottenTopicsData } = this.#session.next(wanted);
    const isFirst = !this.#session.isOpen;
    const sending = isFirst ? [] : this.#take();
    const isSingle = this.#isCareful && version >= VERSION_OF_4_2;
    const body = {
      groupId: settings.groupId,
      memberId: this.#member.id,
      shareSessionEpoch: this.#session.epoch,
      maxWaitMs: waitMsMax,
      minBytes: settings.fetchBytesMin,
      maxBytes: settings.fetchBytesMax,
      maxRecords: isSingle ? 1 : recordsMax,
      batchSize: recordsMax,
      shareAcquireMode: settings.hasRecordLimit || isSingle ? 1 : 0,
      topics: topicsOf(sending, added),
      forgottenTopicsData,
      unknownTags: isFirst ? unseenTags : [],
    };
    const timeoutMs = settings.requestTimeoutMs + waitMsMax;
    const asked = connection.ask(wire.shareFetch, version, body, { timeoutMs });
    const answer = await this.#answered(asked, sending, waitMsMax);
    if (isFirst) this.#countsUnseen = !hasUnseenTag(answer.unknownTags);
    this.#settle(sending, answer.responses, (part) => ({
      code: part.acknowledgeErrorCode,
      message: part.acknowledgeErrorMessage,
    }));
    return answer;
  }

  /** Sends acknowledgements without a fetch. */
  async acknowledge(): Promise<void> {
    for (const acquired of [...this.#unsent]) if (!this.holds(acquired)) this.#refuse(acquired);
    if (!this.hasUnsent) return;
    const connection = await this.#connect();
    const sending = this.#take();
    if (sending.length > 0) await this.#acknowledge(connection, sending);
  }

  /** Sends the acknowledgements and ends the session: the broker releases all other records. */
  async end(): Promise<void> {
    if (!this.#session.isOpen || this.#connection?.isOpen !== true) return this.lose();
    // Each may need one request for its acknowledgements, and one for its renewals.
    for (let left = 2 * this.#unsent.size; left > 0 && this.#unsent.size > 1; left--) {
      await this.acknowledge();
    }
    const sending = this.#take();
    this.#session.end();
    await this.#acknowledge(this.#connection, sending);
    this.lose();
  }

  /** The session is over, and with it all locks. */
  lose(error?: ClientError): void {
    this.#session.reset();
    this.#mayRenew = true;
    const unsent = [...this.#unsent];
    for (const acquired of unsent) this.#refuse(acquired, error);
  }

  noteFailure(): void {
    const pauseMs = backoffMs(this.#cluster.world, this.#cluster.settings, this.#failures++);
    this.notBeforeMs = this.#nowMs() + pauseMs;
  }

  async #connect(): Promise<BrokerConnection> {
    const { lane } = this.#member;
    const connection = await this.#cluster.connectionTo(this.id, { lane });
    // A broker gives back what was locked over a connection that has ended.
    if (this.#connection !== connection && this.#connection !== undefined) this.lose();
    this.#connection = connection;
    return connection;
  }

  /** At most one entry for each partition: the broker accepts or refuses all that a request says of it. */
  #take(): readonly Sending[] {
    const sending: Sending[] = [];
    const places = new Set<string>();
    for (const acquired of [...this.#unsent]) {
      if (!this.holds(acquired)) {
        this.#refuse(acquired);
        continue;
      }
      const place = keyOf(acquired.topicId, acquired.partition);
      if (places.has(place)) continue;
      places.add(place);
      const { batches, late } = acquired.take(this.#nowMs());
      if (!acquired.hasUnsent) this.#unsent.delete(acquired);
      if (batches.length > 0) {
        this.#underWay.add(acquired);
        sending.push({ acquired, batches, sentMs: this.#nowMs() });
      }
      if (late.length > 0) this.#report({ acquired, batches: late }, tooLate(acquired));
    }
    if (this.#unsent.size === 0) this.dueMs = Number.POSITIVE_INFINITY;
    return sending;
  }

  async #acknowledge(connection: BrokerConnection, sending: readonly Sending[]): Promise<void> {
    const version = connection.versionOf(wire.shareAcknowledge);
    const isRenewAck = sending.some(({ batches }) => batches.some(isRenewal));
    if (isRenewAck && version < VERSION_OF_4_2) {
      const error = new UnsupportedError('the broker cannot renew locks');
      for (const each of sending) this.#finish(each, error);
      return;
    }
    const body = {
      groupId: this.#settings.groupId,
      memberId: this.#member.id,
      shareSessionEpoch: this.#session.epoch,
      isRenewAck,
      topics: topicsOf(sending, []),
    };
    const timeoutMs = this.#settings.requestTimeoutMs;
    const asked = connection.ask(wire.shareAcknowledge, version, body, { timeoutMs });
    const answer = await this.#answered(asked, sending);
    this.#settle(sending, answer.responses, (part) => ({
      code: part.errorCode,
      message: part.errorMessage,
    }));
  }

  /** When it fails, it is not known how much the broker has heard: the session begins anew. */
  async #answered<Answer extends Heading>(
    asked: Promise<Answer>,
    sending: readonly Sending[],
    waitMs = 0,
  ): Promise<Answer> {
    const { lane } = this.#member;
    const unwatch = this.#cluster.silentBrokers.watch({ nodeId: this.id, lane, waitMs });
    const about = `sharing records of group ${this.#settings.groupId}`;
    try {
      const answer = await asked.finally(unwatch);
      const { errorCode: code, errorMessage, acquisitionLockTimeoutMs } = answer;
      if (code !== 0) throw new BrokerError(code, about, errorMessage);
      this.#session.advance();
      if (acquisitionLockTimeoutMs > 0) this.#lockMs = acquisitionLockTimeoutMs;
      this.#failures = 0;
      return answer;
    } catch (error) {
      const why = error instanceof ClientError ? error : new ProtocolError(about, error);
      for (const each of sending) this.#finish(each, why);
      this.lose(why);
      throw why;
    }
  }

  #settle<Part extends { readonly partitionIndex: number }>(
    sending: readonly Sending[],
    topics: readonly { readonly topicId: string; readonly partitions: readonly Part[] }[],
    outcomeOf: (part: Part) => { readonly code: number; readonly message: string | null },
  ): void {
    for (const each of sending) {
      const { topic, topicId, partition } = each.acquired;
      const part = topics
        .find((said) => said.topicId === topicId)
        ?.partitions.find(({ partitionIndex }) => partitionIndex === partition);
      const { code, message } =
        part === undefined
          ? { code: errorCode.INVALID_RECORD_STATE, message: 'missing in the answer' }
          : outcomeOf(part);
      if (code === 0) this.#finish(each);
      else if (isRetriable(code) && !lossCodes.has(code)) this.#again(each);
      else this.#finish(each, refusal(topic, partition, code, message));
    }
  }

  #again({ acquired, batches }: Sending): void {
    this.#underWay.delete(acquired);
    acquired.putBack(batches);
    this.note(acquired);
    this.noteFailure();
  }

  /** A broker has answered, or never will. */
  #finish(sent: Sending, error?: ClientError): void {
    this.#underWay.delete(sent.acquired);
    if (sent.batches.some(isRenewal)) this.#mayRenew = error === undefined;
    this.#report(sent, error);
  }

  #report({ acquired, batches, sentMs }: Sending, error?: ClientError): void {
    const nowMs = this.#nowMs();
    acquired.renewed(batches, error === undefined ? nowMs + this.#lockMs : undefined);
    const latencyMs = sentMs === undefined ? undefined : nowMs - sentMs;
    const isDone = !this.isPending(acquired);
    this.#events.onResult(acquired, batches, { error, latencyMs, isDone });
  }

  /** Nobody needs to be asked: the locks are gone. */
  #refuse(acquired: Acquired, error?: ClientError): void {
    this.#unsent.delete(acquired);
    while (acquired.hasUnsent) {
      const { batches, late } = acquired.take(this.#nowMs());
      this.#report({ acquired, batches: [...batches, ...late] }, error ?? tooLate(acquired));
    }
  }

  #nowMs(): number {
    return this.#cluster.world.clock.monotonicMs();
  }
}

function tooLate({ topic, partition }: Acquired): BrokerError {
  const why = 'the lock has expired, or the session was lost';
  return refusal(topic, partition, errorCode.INVALID_RECORD_STATE, why);
}

function refusal(
  topic: string,
  partition: number,
  code: number,
  message: string | null,
): BrokerError {
  return new BrokerError(code, `acknowledging records of ${topic}-${partition}`, message);
}

/** The partitions that are new to the session, and those with acknowledgements. */
function topicsOf(
  sending: readonly Sending[],
  added: readonly SharedPartition[],
): AcknowledgedTopic {
  const said = new Map(
    sending.map(({ acquired: { topicId, partition }, batches }) => [
      keyOf(topicId, partition),
      { topicId, partition, batches },
    ]),
  );
  for (const { topicId, partition } of added) {
    const key = keyOf(topicId, partition);
    if (!said.has(key)) said.set(key, { topicId, partition, batches: [] });
  }
  return [...Map.groupBy(said.values(), ({ topicId }) => topicId)].map(([topicId, each]) => ({
    topicId,
    partitions: each.map(({ partition, batches }) => ({
      partitionIndex: partition,
      acknowledgementBatches: batches,
    })),
  }));
}
