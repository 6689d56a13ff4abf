/**
 * A follower's fetch that may be waiting at the leader. It does not name partitions that the follower
 * has begun to copy since, so after a failover or the creation of a topic, their producers would wait
 * for up to `replica.fetch.wait.max.ms`.
 *
 * Odradek's leader ends the wait when another request arrives on the connection. Apache Kafka's does
 * not, and responds to both in turn.
 */
import { narrowed } from '@odradek/client/connection';
import * as wire from '@odradek/wire/definitions';
import type { PeerChannel } from '../peers/peer-channel.ts';

/** Later versions would change the client software that the leader shows for the connection. */
const cheapRequest = narrowed(wire.apiVersions, { highest: 2 });
/** The fetch in front of it fails too, and reports why. */
const ignored = { receive: (): void => undefined, fail: (): void => undefined };

export class LongPoll {
  readonly #channel: Pick<PeerChannel, 'request'>;
  /** Undefined if there is no wait to end. */
  #timeoutMs: number | undefined;

  constructor(channel: Pick<PeerChannel, 'request'>) {
    this.#channel = channel;
  }

  began(timeoutMs: number): void {
    this.#timeoutMs = timeoutMs;
  }

  ended(): void {
    this.#timeoutMs = undefined;
  }

  /** Sends at most one request for each fetch. */
  interrupt(): void {
    const timeoutMs = this.#timeoutMs;
    if (timeoutMs === undefined) return;
    this.ended();
    this.#channel.request(cheapRequest, {}, { timeoutMs }, ignored);
  }
}
