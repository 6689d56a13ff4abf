/**
 * The producer id and epoch of an idempotent producer, requested when it is first needed.
 *
 * Spec: InitProducerId; KIP-98.
 */

import type { Cluster } from '../cluster/cluster.ts';
import { backoffMs } from '../cluster/retry.ts';
import { asError, checkCode, isRetriableError } from '../errors/errors.ts';
import { initProducerId } from '../net/calls.ts';
import type { ProducerIdentity } from './batch.ts';

const INT32_MAX = 0x7fff_ffff;

export class Identity {
  readonly #cluster: Cluster;
  readonly #lane: string;
  #current: ProducerIdentity | undefined;
  #isRequesting = false;
  #failure: Error | undefined;
  #retryError: Error | undefined;
  #attempts = 0;
  /** Called when there is a new identity, or a final error. */
  readonly #onChange: () => void;

  constructor(cluster: Cluster, lane: string, onChange: () => void) {
    this.#cluster = cluster;
    this.#lane = lane;
    this.#onChange = onChange;
  }

  get current(): ProducerIdentity | undefined {
    return this.#current;
  }

  /** Set if the broker refuses this producer permanently. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** The error of the last attempt, while retrying. */
  get retryError(): Error | undefined {
    return this.#retryError;
  }

  /**
   * Requests an identity in the background, with retries. Does nothing if that is already running.
   */
  request(): void {
    if (this.#isRequesting || this.#failure !== undefined) return;
    this.#isRequesting = true;
    this.#requestUntilDone().then(
      () => this.#settled(undefined),
      (error: unknown) => this.#settled(error),
    );
  }

  /** Requests a new producer id after the last epoch. */
  renew(): void {
    this.#current = undefined;
    this.request();
  }

  #settled(error: unknown): void {
    this.#isRequesting = false;
    if (error !== undefined) {
      this.#failure = asError(error);
    }
    this.#onChange();
  }

  async #requestUntilDone(): Promise<void> {
    const cluster = this.#cluster;
    const { world, settings } = cluster;
    const body = { transactionalId: null, transactionTimeoutMs: INT32_MAX };
    for (;;) {
      try {
        const answer = await cluster.quickest(initProducerId, body, { lane: this.#lane });
        checkCode(answer.errorCode, 'requesting a producer id');
        const { producerId, producerEpoch } = answer;
        this.#current = { producerId, producerEpoch };
        this.#attempts = 0;
        this.#retryError = undefined;
        return;
      } catch (error) {
        if (!isRetriableError(error) || cluster.isClosed) throw error;
        this.#retryError = error;
        await world.clock.sleep(backoffMs(world, settings, this.#attempts++));
      }
    }
  }
}
