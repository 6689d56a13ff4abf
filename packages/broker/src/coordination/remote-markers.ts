/**
 * Sends transaction markers to the leaders on other nodes, with WriteTxnMarkers. Markers for the same
 * node are collected into one request.
 *
 * If a node cannot be reached, `transaction-markers.ts` tries again with the leader at that time.
 * Writing a marker twice does no harm.
 * Spec: KIP-98.
 */
import type { Decoded, Encodable } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import type { World } from '@odradek/world';
import { Batches, type Over } from '../peers/batches.ts';
import type { BrokerPeers } from '../peers/peers.ts';
import type { Marker } from './marker-writer.ts';
import type { MarkerTarget } from './transaction-markers.ts';

interface MarkerToWrite {
  readonly topic: string;
  readonly partition: number;
  readonly marker: Marker;
  readonly done: (error: number) => void;
}

export class RemoteMarkers {
  readonly #peers: BrokerPeers;
  readonly #timeoutMs: () => number;
  readonly #batches: Batches<MarkerToWrite>;

  constructor(world: World, peers: BrokerPeers, timeoutMs: () => number) {
    this.#peers = peers;
    this.#timeoutMs = timeoutMs;
    this.#batches = new Batches(world, (nodeId, items, over) => this.#send(nodeId, items, over));
  }

  /** The target for markers of partitions that this node leads. */
  to(nodeId: number): MarkerTarget {
    return {
      write: (topic, partition, marker, done) =>
        this.#batches.add(nodeId, { topic, partition, marker, done }),
    };
  }

  /** To be called when leaders may have changed. */
  follow(leaderOf: (topic: string, partition: number) => number): void {
    this.#batches.abandon(({ topic, partition }) => leaderOf(topic, partition));
  }

  #send(nodeId: number, items: readonly MarkerToWrite[], over: Over<MarkerToWrite>): void {
    const { now, later } = oneOfEachProducer(items);
    this.#peers.broker(nodeId, 'transactions').request(
      wire.writeTxnMarkers,
      { markers: requestOf(now) },
      { timeoutMs: this.#timeoutMs() },
      {
        receive: (response) => {
          const errorOf = errorsOf(response);
          over(() => {
            for (const { topic, partition, marker, done } of now)
              done(errorOf(marker.producerId, topic, partition));
          }, later);
        },
        fail: ({ why }) => {
          const isOld = why === 'unsupported';
          const error = isOld ? errorCode.UNSUPPORTED_VERSION : errorCode.NETWORK_EXCEPTION;
          over(() => {
            for (const { done } of now) done(error);
          }, later);
        },
      },
    );
  }
}

/** The response identifies markers by producer id only, so a request has one marker of each producer. */
function oneOfEachProducer(items: readonly MarkerToWrite[]): {
  readonly now: readonly MarkerToWrite[];
  readonly later: readonly MarkerToWrite[];
} {
  const markers = new Map<number, Marker>();
  const now: MarkerToWrite[] = [];
  const later: MarkerToWrite[] = [];
  for (const item of items) {
    const { producerId } = item.marker;
    const known = markers.get(producerId);
    if (known === undefined) markers.set(producerId, item.marker);
    (known === undefined || isSame(known, item.marker) ? now : later).push(item);
  }
  return { now, later };
}

function isSame(one: Marker, other: Marker): boolean {
  return (
    one.producerEpoch === other.producerEpoch &&
    one.coordinatorEpoch === other.coordinatorEpoch &&
    one.outcome === other.outcome
  );
}

function requestOf(
  items: readonly MarkerToWrite[],
): Encodable<typeof wire.writeTxnMarkers.request>['markers'] {
  const byProducer = Map.groupBy(items, ({ marker }) => marker.producerId);
  return [...byProducer.values()].flatMap((ofProducer) => {
    const [first] = ofProducer;
    if (first === undefined) return [];
    const { producerId, producerEpoch, coordinatorEpoch, outcome, transactionVersion } =
      first.marker;
    return {
      producerId,
      producerEpoch,
      coordinatorEpoch,
      transactionVersion,
      transactionResult: outcome === 'commit',
      topics: Array.from(
        Map.groupBy(ofProducer, ({ topic }) => topic),
        ([name, ofTopic]) => ({
          name,
          partitionIndexes: ofTopic.map(({ partition }) => partition),
        }),
      ),
    };
  });
}

/** A marker that is missing in the response counts as failed. */
function errorsOf({
  markers,
}: Decoded<typeof wire.writeTxnMarkers.response>): (
  producerId: number,
  topic: string,
  partition: number,
) => number {
  const errors = new Map<string, number>();
  for (const { producerId, topics } of markers) {
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, errorCode: code } of partitions) {
        errors.set(`${producerId}/${name}/${partitionIndex}`, code);
      }
    }
  }
  return (producerId, topic, partition) =>
    errors.get(`${producerId}/${topic}/${partition}`) ?? errorCode.UNKNOWN_SERVER_ERROR;
}
