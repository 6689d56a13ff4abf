/**
 * Sends batches to partition leaders. Depending on the answer, a batch is done, retried, split, or
 * it fails.
 *
 * It runs at the end of each turn of the event loop in which something has changed, and by timer.
 * Spec: Produce; KIP-98 (idempotence), KIP-91 (delivery timeout).
 */
import { errorCode, isRetriable, type ProduceResponse } from '@odradek/wire';
import type { Timer, World } from '@odradek/world';
import type { Cluster } from '../cluster/cluster.ts';
import { backoffMs } from '../cluster/retry.ts';
import { BrokerError, isRetriableError, TimeoutError } from '../errors/errors.ts';
import { ProducerCounters } from '../metrics/producer-counters.ts';
import { produce, produceAdded } from '../net/calls.ts';
import type { BrokerConnection } from '../net/connection.ts';
import type { Accumulator } from './accumulator.ts';
import type { ProducerBatch, ProducerIdentity } from './batch.ts';
import { Identity } from './identity.ts';
import { MissingTopics } from './missing-topics.ts';
import { type Node, Nodes } from './nodes.ts';
import type { ProducerSettings } from './options.ts';
import type { PartitionQueue } from './partition-queue.ts';
import {
  doubtAbout,
  isResultUnknown,
  isSequenceError,
  type PartitionAnswer,
  Refusal,
  refusalOf,
} from './refusal.ts';
import { answersIn, produceBody, type Sent, sendProduce } from './request.ts';
import type { Transactions } from './transactions.ts';

/** With acks 0, sending pauses when the socket has this many queued bytes. */
const QUEUED_BYTES_MAX = 4 * 1024 * 1024;

export class Sender {
  readonly counters: ProducerCounters;
  readonly #cluster: Cluster;
  readonly #world: World;
  readonly #settings: ProducerSettings;
  readonly #accumulator: Accumulator;
  readonly #identity: Identity;
  readonly #transactions: Transactions | undefined;
  readonly #nodes: Nodes;
  readonly #missing: MissingTopics;
  readonly #onFailure: (error: Error) => void;
  #isScheduled = false;
  #timer: Timer | undefined;
  /** Batches do not linger while this is above 0. */
  #flushCount = 0;
  /** Set while a transaction is being aborted. Failed batches are not retried then. */
  #aborting: Error | undefined;
  #isAbandoned = false;

  constructor(
    cluster: Cluster,
    settings: ProducerSettings,
    accumulator: Accumulator,
    lane: string,
    onFailure: (error: Error) => void,
    transactions?: Transactions,
  ) {
    this.#cluster = cluster;
    this.#world = cluster.world;
    this.#settings = settings;
    this.counters = new ProducerCounters(this.#world.clock);
    this.#accumulator = accumulator;
    this.#onFailure = onFailure;
    this.#nodes = new Nodes(cluster, lane, () => this.wake());
    this.#missing = new MissingTopics(cluster, settings);
    this.#identity = new Identity(cluster, lane, () => this.wake());
    this.#transactions = transactions;
  }

  wake(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#world.clock.atEndOfTurn(() => this.#run());
  }

  /** Sends batches without lingering until `endFlush`. */
  beginFlush(): void {
    this.#flushCount += 1;
    this.wake();
  }

  endFlush(): void {
    this.#flushCount -= 1;
  }

  /** Fails all batches that were not sent, or need a retry, until `endAbort`. */
  beginAbort(error: Error): void {
    this.#aborting = error;
    this.#dropUnsent(error);
  }

  endAbort(): void {
    this.#aborting = undefined;
  }

  /** Fails all unacknowledged batches. */
  abandon(error: Error): void {
    this.#isAbandoned = true;
    this.#timer?.cancel();
    for (const batch of this.#accumulator.incomplete) this.#fail(batch, error);
    this.#accumulator.active.clear();
  }

  #dropUnsent(error: Error): void {
    for (const queue of this.#accumulator.active) {
      for (const batch of queue.takeExpired(() => true)) this.#fail(batch, error);
    }
    this.#accumulator.active.clear();
  }

  #run(): void {
    this.#isScheduled = false;
    const { active } = this.#accumulator;
    if (active.size === 0) return;
    const broken = this.#transactions?.brokenBy;
    if (broken !== undefined) {
      this.#dropUnsent(broken);
      return;
    }
    const nowMs = this.#world.clock.monotonicMs();
    if (!this.#isIdentified()) return this.#awaitIdentity(nowMs);
    const isHurried = this.#flushCount > 0 || this.#accumulator.isFull;
    let wakeMs = Number.POSITIVE_INFINITY;
    const ready = new Map<Node, PartitionQueue[]>();
    for (const queue of active) {
      this.#expire(queue, nowMs);
      if (!queue.hasUnsent) {
        active.delete(queue);
        continue;
      }
      if (queue.notBeforeMs > nowMs && this.#hasMoved(queue)) queue.notBeforeMs = 0;
      const lingerMs = isHurried ? 0 : this.#settings.lingerMs;
      const dueMs = queue.dueMs(lingerMs, this.#settings.inFlightMax);
      const firstMs = queue.first?.createdMs ?? nowMs;
      wakeMs = Math.min(wakeMs, firstMs + this.#settings.deliveryTimeoutMs);
      if (dueMs > nowMs) {
        wakeMs = Math.min(wakeMs, dueMs);
        continue;
      }
      if (this.#transactions?.mayWrite(queue.topic, queue.index) === false) continue;
      const node = this.#nodeFor(queue);
      const refusal =
        node === undefined ? this.#missing.fatalError(queue, nowMs) : this.#nodes.fatalError(node);
      if (refusal !== undefined) {
        for (const batch of queue.takeExpired(() => true)) this.#fail(batch, refusal);
        active.delete(queue);
        continue;
      }
      if (node === undefined) {
        wakeMs = Math.min(wakeMs, queue.notBeforeMs);
        continue;
      }
      if (node.notBeforeMs > nowMs) wakeMs = Math.min(wakeMs, node.notBeforeMs);
      else ready.set(node, [...(ready.get(node) ?? []), queue]);
    }
    for (const [node, queues] of ready) this.#sendTo(node, queues, nowMs, isHurried);
    this.#wakeAt(wakeMs, nowMs);
  }

  /** Without a producer id nothing can be sent, but batches still expire. */
  #awaitIdentity(nowMs: number): void {
    let wakeMs = Number.POSITIVE_INFINITY;
    for (const queue of this.#accumulator.active) {
      this.#expire(queue, nowMs);
      const { first } = queue;
      if (first === undefined) this.#accumulator.active.delete(queue);
      else wakeMs = Math.min(wakeMs, first.createdMs + this.#settings.deliveryTimeoutMs);
    }
    this.#wakeAt(wakeMs, nowMs);
  }

  #wakeAt(wakeMs: number, nowMs: number): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (wakeMs === Number.POSITIVE_INFINITY) return;
    this.#timer = this.#world.clock.after(Math.max(0, wakeMs - nowMs), () => this.wake());
  }

  /** Whether there is a producer id, if one is needed. */
  #isIdentified(): boolean {
    if (this.#transactions !== undefined) return this.#transactions.identity !== undefined;
    if (!this.#settings.isIdempotent || this.#identity.current !== undefined) return true;
    if (this.#identity.failure !== undefined) {
      this.abandon(this.#identity.failure);
      return false;
    }
    this.#identity.request();
    return false;
  }

  /** The backoff protects the broker that failed, and need not delay the next leader (KIP-951). */
  #hasMoved({ topic, index, sentTo }: PartitionQueue): boolean {
    const leader = this.#cluster.metadata.topology.leaderOf(topic, index);
    return leader !== undefined && leader.id !== sentTo;
  }

  #nodeFor(queue: PartitionQueue): Node | undefined {
    const { topology } = this.#cluster.metadata;
    const leader = topology.leaderOf(queue.topic, queue.index);
    if (leader === undefined) {
      this.#pause(queue, 0);
      this.#missing.lookFor(queue.topic);
      return undefined;
    }
    this.#missing.found(queue.topic);
    return this.#nodes.node(leader.id);
  }

  #sendTo(node: Node, queues: readonly PartitionQueue[], nowMs: number, isHurried: boolean): void {
    const connection = this.#nodes.connection(node);
    if (connection === undefined) return;
    const lingerMs = isHurried ? 0 : this.#settings.lingerMs;
    let left = queues;
    while (left.length > 0 && node.inFlight < this.#settings.inFlightMax) {
      if (connection.queuedBytes > QUEUED_BYTES_MAX) {
        connection.onDrained(() => this.wake());
        return;
      }
      const sent = this.#takeRequest(left);
      if (sent.length === 0) return;
      this.#send(node, connection, sent, nowMs);
      left = left.filter((queue) => queue.dueMs(lingerMs, this.#settings.inFlightMax) <= nowMs);
    }
  }

  /**
   * Takes one batch from each partition, as many as fit into a request. These partitions move to
   * the end of the order.
   */
  #takeRequest(queues: readonly PartitionQueue[]): readonly Sent[] {
    const { active } = this.#accumulator;
    const sent: Sent[] = [];
    let size = 0;
    for (const queue of queues) {
      const estimated = queue.first?.estimatedSize ?? 0;
      if (sent.length > 0 && size + estimated > this.#settings.requestFillBytesMax) break;
      if (queue.isOutOfEpochs && queue.inFlightCount === 0) {
        this.#identity.renew();
        return sent;
      }
      const batch = queue.take(this.#identityFor(queue));
      if (batch === undefined) continue;
      const bytes = batch.build(queue.identity);
      if (this.#settings.compression !== 0) this.#accumulator.noteCompression(batch, bytes.length);
      sent.push({ queue, batch, bytes });
      size += bytes.length;
      active.delete(queue);
      if (queue.hasUnsent) active.add(queue);
    }
    return sent;
  }

  #identityFor(queue: PartitionQueue): ProducerIdentity | undefined {
    if (this.#transactions === undefined) return this.#identity.current;
    const { identity } = this.#transactions;
    // After each transaction the producer may have a new epoch.
    if (identity !== undefined && queue.identity !== identity) queue.restart(identity);
    return identity;
  }

  #send(node: Node, connection: BrokerConnection, sent: readonly Sent[], nowMs: number): void {
    const call = this.#transactions?.raisesEpochs === false ? produceAdded : produce;
    const body = produceBody(sent, this.#cluster.metadata.topology, this.#settings);
    this.counters.sent(sent, nowMs);
    if (this.#settings.acks === 0) {
      connection.post(call, connection.versionOf(call), body);
      for (const { queue, batch } of sent) {
        queue.remove(batch);
        this.#succeed(batch, -1, -1, -1);
      }
      return;
    }
    for (const { queue } of sent) queue.sentTo = node.id;
    const done = this.#nodes.beginRequest(node, sent);
    sendProduce(connection, call, body, {
      received: (answer) => {
        done();
        node.attempts = 0;
        this.counters.throttled(answer.throttleTimeMs);
        this.#onAnswer(sent, answer);
      },
      failed: (error) => {
        done();
        // The batches have their results already.
        if (this.#isAbandoned) return;
        this.#nodes.findLeaders();
        for (const { queue, batch } of sent) this.#onError(queue, batch, error);
      },
    });
  }

  #onAnswer(sent: readonly Sent[], answer: ProduceResponse): void {
    const answerFor = answersIn(answer, this.#cluster.metadata.topology);
    for (const { queue, batch } of sent) {
      const partition = answerFor(queue);
      if (partition === undefined) {
        // The topic was deleted and recreated, or the answer is incomplete.
        const about = `writing to ${queue.topic}-${queue.index}`;
        this.#onError(queue, batch, new BrokerError(errorCode.UNKNOWN_TOPIC_ID, about));
      } else this.#onPartitionAnswer(queue, batch, partition);
    }
  }

  #onPartitionAnswer(queue: PartitionQueue, batch: ProducerBatch, answer: PartitionAnswer): void {
    const { errorCode: code } = answer;
    if (code === 0 || code === errorCode.DUPLICATE_SEQUENCE_NUMBER) {
      queue.settle(batch);
      this.#succeed(batch, answer.baseOffset, answer.logAppendTimeMs, answer.logStartOffset);
      batch.giveBackMemory();
      return;
    }
    const { leaderId, leaderEpoch } = answer.currentLeader;
    const { metadata } = this.#cluster;
    const { topic, index: partition } = queue;
    if (!metadata.topology.applyLeader({ topic, partition }, leaderId, leaderEpoch)) {
      metadata.topology.noteError({ topic, partition }, code, this.#world.clock.monotonicMs());
      if (isRetriable(code)) metadata.refreshSoon();
    }
    this.#onRefusal(queue, batch, refusalOf(`${queue.topic}-${queue.index}`, batch, answer));
  }

  #onError(queue: PartitionQueue, batch: ProducerBatch, error: Error): void {
    this.#onRefusal(queue, batch, new Refusal(error));
  }

  #onRefusal(queue: PartitionQueue, batch: ProducerBatch, refusal: Refusal): void {
    const { error } = refusal;
    this.#accumulator.active.add(queue);
    this.wake();
    this.counters.refused(batch);
    const ageMs = this.#world.clock.monotonicMs() - batch.createdMs;
    const isLate = this.#aborting !== undefined || ageMs >= this.#settings.deliveryTimeoutMs;
    if (error instanceof BrokerError && !isLate) {
      if (error.code === errorCode.MESSAGE_TOO_LARGE && this.#split(queue, batch)) return;
      const mayClose = queue.hasEarlier(batch);
      // A transaction cannot change its epoch before its end.
      const mayRenumber = this.#settings.isIdempotent && this.#transactions === undefined;
      if (isSequenceError(error.code) && (mayRenumber || (mayClose && this.#transactions))) {
        // The gap is expected if an earlier batch is unacknowledged, and a retry may still close
        // it.
        if (!mayClose) queue.renumber();
        if (error.code === errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) batch.mayBeWritten = false;
        queue.putBack(batch);
        return;
      }
    }
    const isLast = batch.attempts > this.#settings.retriesMax;
    if (isRetriableError(error) && !isLate && !isLast) {
      if (isResultUnknown(error)) batch.mayBeWritten = true;
      batch.lastError = error;
      queue.putBack(batch);
      this.#pause(queue, batch.attempts - 1);
      return;
    }
    queue.remove(batch);
    this.#fail(batch, refusal);
  }

  #split(queue: PartitionQueue, batch: ProducerBatch): boolean {
    const pieces = batch.split();
    if (pieces === undefined) return false;
    this.#accumulator.replace(batch, pieces);
    queue.putBackPieces(batch, pieces);
    return true;
  }

  #pause(queue: PartitionQueue, attempt: number): void {
    const pauseMs = backoffMs(this.#world, this.#cluster.settings, attempt);
    queue.notBeforeMs = this.#world.clock.monotonicMs() + pauseMs;
    this.#accumulator.active.add(queue);
    this.#wakeAt(queue.notBeforeMs, this.#world.clock.monotonicMs());
  }

  #expire(queue: PartitionQueue, nowMs: number): void {
    const { deliveryTimeoutMs } = this.#settings;
    const isLate = (batch: ProducerBatch): boolean => nowMs - batch.createdMs >= deliveryTimeoutMs;
    for (const batch of queue.takeExpired(isLate)) {
      const { topic, index } = queue;
      const cause =
        this.#nodes.leaderError(topic, index) ?? batch.lastError ?? this.#identity.retryError;
      const why = cause === undefined ? '' : `: ${cause.message}`;
      const what = `${topic}-${index}: not written within ${deliveryTimeoutMs} ms${why}${doubtAbout(batch)}`;
      this.#fail(batch, new TimeoutError(what, cause));
    }
  }

  #succeed(
    batch: ProducerBatch,
    baseOffset: number,
    appendTimeMs: number,
    logStartOffset: number,
  ): void {
    this.#accumulator.release(batch);
    batch.acknowledge(baseOffset, appendTimeMs, logStartOffset);
    const {
      delivery: { topic, partition },
      recordCount,
    } = batch;
    const { onWritten } = this.#settings;
    onWritten?.({ topic, partition, baseOffset, recordCount, appendTimeMs, logStartOffset });
  }

  #fail(batch: ProducerBatch, why: Refusal | Error): void {
    const refusal = why instanceof Refusal ? why : new Refusal(why);
    const { error } = refusal;
    this.#accumulator.release(batch);
    this.counters.failed(batch);
    this.#transactions?.noteFailure(error);
    if (batch.hasUnwatched) this.#onFailure(error);
    batch.fail(refusal);
  }
}
