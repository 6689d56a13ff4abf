/**
 * Finds the broker that coordinates a group or a transactional id, and remembers it until an answer
 * shows that it moved.
 *
 * Spec: FindCoordinator; KIP-699 (several keys in one request).
 */
import { type Decoded, errorCode, type MessageDefinition } from '@odradek/wire';
import { BrokerError, checkCode, isRetriableError, UnsupportedError } from '../errors/errors.ts';
import type { Call } from '../net/call.ts';
import { findCoordinator } from '../net/calls.ts';
import type { AskOptions, BodyOf, Cluster } from './cluster.ts';
import { backoffMs } from './retry.ts';
import { MAIN_LANE } from './silent-brokers.ts';

/** Their responses wait for the other members of the group. */
const WAITING_CALLS: ReadonlySet<string> = new Set(['JoinGroup', 'SyncGroup']);

/** The protocol's key types. */
const KEY_TYPES = { group: 0, transaction: 1 } as const;

/** The maximum for one request. */
const KEYS_PER_REQUEST = 1000;

/** Long enough for another broker to become the coordinator, and short enough for a shutdown. */
export const LEAVE_MS = 3000;

export class Coordinators {
  readonly #cluster: Cluster;
  readonly #kind: keyof typeof KEY_TYPES;
  readonly #byKey = new Map<string, number>();

  constructor(cluster: Cluster, kind: keyof typeof KEY_TYPES = 'group') {
    this.#cluster = cluster;
    this.#kind = kind;
  }

  /** Makes one attempt to find the coordinator of a group or transactional id. */
  async find(key: string, options: AskOptions = {}): Promise<number> {
    const known = this.#byKey.get(key);
    return known ?? this.#lookUp(key, options);
  }

  async #lookUp(key: string, options: AskOptions): Promise<number> {
    const body = { keyType: KEY_TYPES[this.#kind], coordinatorKeys: [key] };
    const answer = await this.#cluster.quickest(findCoordinator, body, {
      ...options,
      lane: undefined,
    });
    const found = answer.coordinators[0];
    const about = this.#about(key);
    if (found === undefined) throw new BrokerError(errorCode.COORDINATOR_NOT_AVAILABLE, about);
    if (found.errorCode !== 0) throw new BrokerError(found.errorCode, about, found.errorMessage);
    const { nodeId: id, host, port } = found;
    this.#cluster.metadata.topology.applyBroker({ id, host, port, rack: null });
    this.#byKey.set(key, id);
    return id;
  }

  /** Makes one attempt for many keys. The result for each is the coordinator's id, or the error. */
  async findAll(
    keys: readonly string[],
    options: AskOptions = {},
  ): Promise<ReadonlyMap<string, number | BrokerError>> {
    const found = new Map<string, number | BrokerError>();
    const unknown: string[] = [];
    for (const key of keys) {
      const known = this.#byKey.get(key);
      if (known === undefined) unknown.push(key);
      else found.set(key, known);
    }
    for (let at = 0; at < unknown.length; at += KEYS_PER_REQUEST) {
      await this.#findSome(unknown.slice(at, at + KEYS_PER_REQUEST), options, found);
    }
    return found;
  }

  async #findSome(
    keys: readonly string[],
    options: AskOptions,
    found: Map<string, number | BrokerError>,
  ): Promise<void> {
    const keyType = KEY_TYPES[this.#kind];
    const ask = async (coordinatorKeys: readonly string[]): Promise<void> => {
      const how = { ...options, lane: undefined };
      const body = { keyType, coordinatorKeys };
      const answer = await this.#cluster.any(findCoordinator, body, how);
      for (const {
        key,
        nodeId: id,
        host,
        port,
        errorCode: code,
        errorMessage,
      } of answer.coordinators) {
        if (code !== 0) {
          found.set(key, new BrokerError(code, this.#about(key), errorMessage));
          continue;
        }
        this.#cluster.metadata.topology.applyBroker({ id, host, port, rack: null });
        this.#byKey.set(key, id);
        found.set(key, id);
      }
    };
    try {
      await ask(keys);
    } catch (error) {
      if (!(error instanceof UnsupportedError)) throw error;
      // Brokers before 3.0 accept one key for each request.
      for (const key of keys) await ask([key]);
    }
  }

  #about(key: string): string {
    return `finding the coordinator of ${this.#kind} ${key}`;
  }

  forget(key: string): void {
    this.#byKey.delete(key);
  }

  /** Sends a request to the coordinator, once. `codeOf` gets the error code from the answer. */
  async ask<Request extends MessageDefinition, Response extends MessageDefinition>(
    key: string,
    call: Call<Request, Response>,
    body: BodyOf<Request>,
    options: AskOptions & { codeOf: (answer: Decoded<Response>) => number },
  ): Promise<Decoded<Response>> {
    const nodeId = await this.find(key, options);
    const { promise: replaced, reject } = Promise.withResolvers<never>();
    const unwatch = WAITING_CALLS.has(call.name)
      ? undefined
      : this.#watch(key, nodeId, options, reject);
    try {
      const answer = await Promise.race([
        this.#cluster.node(nodeId, call, body, options),
        replaced,
      ]);
      this.noteCode(key, options.codeOf(answer));
      return answer;
    } catch (error) {
      if (isRetriableError(error) && !(error instanceof BrokerError)) this.forget(key);
      throw error;
    } finally {
      unwatch?.();
    }
  }

  /**
   * Repeats `send`, the request with which a member leaves its group, while the coordinator is moving. If
   * that request were lost, nobody would take over the member's work until its session has timed out.
   */
  async leave(groupId: string, send: () => Promise<{ readonly errorCode: number }>): Promise<void> {
    const { world, settings } = this.#cluster;
    const dueMs = world.clock.monotonicMs() + LEAVE_MS;
    for (let count = 0; ; count++) {
      try {
        return checkCode((await send()).errorCode, `leaving group ${groupId}`);
      } catch (error) {
        if (!isRetriableError(error) || world.clock.monotonicMs() >= dueMs) throw error;
      }
      await world.clock.sleep(backoffMs(world, settings, count));
      // This throws if no broker can be reached, so a client whose cluster is gone closes without delay.
      await this.findAll([groupId], { timeoutMs: LEAVE_MS });
    }
  }

  /** While a response is overdue, asks the other brokers whether the coordinator has moved. */
  #watch(
    key: string,
    nodeId: number,
    { lane = MAIN_LANE }: AskOptions,
    giveUp: (error: Error) => void,
  ) {
    /** Undefined during a look-up. */
    let current: number | undefined = nodeId;
    const wake = (): void => {
      if (current !== nodeId) return;
      current = undefined;
      void this.#lookUp(key, {})
        .catch(() => nodeId)
        .then((found) => (current = found));
    };
    const isReplaced = (): boolean => current !== undefined && current !== nodeId;
    return this.#cluster.silentBrokers.watch({ nodeId, lane, wake, isReplaced, giveUp });
  }

  /** Forgets the coordinator if the error code says that it moved. */
  noteCode(key: string, code: number): void {
    const { NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE } = errorCode;
    if (code === NOT_COORDINATOR || code === COORDINATOR_NOT_AVAILABLE) this.forget(key);
  }
}
