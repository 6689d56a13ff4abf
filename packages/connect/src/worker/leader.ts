/** The changes that only the leader of the workers makes, one at a time. */
import type { Producer } from '@odradek/client';
import { HttpError } from '@odradek/rest';
import { connectorPath } from '../group/requests.ts';
import type { Properties } from '../plugin/settings.ts';
import { type ConfigStore, configEntries, type StoredConnector } from '../storage/config-store.ts';
import type { Entry } from '../storage/log.ts';
import { Serial } from '../waiting.ts';
import type { WorkerParts } from './parts.ts';

const CONFIRM_PAUSE_MS = 50;

/** The request is for another worker. */
export class Elsewhere extends Error {
  readonly url: string;

  constructor(url: string) {
    super(`the request is for the worker at ${url}`);
    this.url = url;
  }
}

/** Clients retry after this status. */
export function rebalancing(): HttpError {
  return new HttpError(
    409,
    'Cannot complete request because of a conflicting operation (e.g. worker rebalance)',
  );
}

export function storedConnector(
  configs: ConfigStore,
  name: string,
  message = `Connector ${name} not found`,
): StoredConnector {
  const connector = configs.connectors.get(name);
  if (connector === undefined) throw new HttpError(404, message);
  return connector;
}

export class Leader {
  readonly #parts: WorkerParts;
  readonly #serial = new Serial();
  #writer: { readonly producer: Producer; readonly generation: number } | undefined;

  constructor(parts: WorkerParts) {
    this.#parts = parts;
  }

  /** Throws `Elsewhere` if another worker leads. */
  demand(): void {
    const { isLeader, leaderUrl } = this.#parts.membership;
    if (!isLeader) throw leaderUrl === undefined ? rebalancing() : new Elsewhere(leaderUrl);
  }

  /** `decide` sees the latest configurations. Resolves when its entries are applied. */
  change(decide: () => readonly Entry[] | Promise<readonly Entry[]>): Promise<void> {
    const { log } = this.#parts.configs;
    return this.#serial.run(async () => {
      this.demand();
      const producer = await this.#fencingProducer();
      await log.catchUp();
      const entries = await decide();
      if (entries.length === 0) return;
      try {
        await (producer?.transaction(() => log.append(entries, producer)) ?? log.append(entries));
      } catch (error) {
        this.#dropProducer();
        throw error;
      }
      await log.catchUp();
    });
  }

  putTasks(name: string, tasks: readonly Properties[]): Promise<void> {
    const { configs } = this.#parts;
    return this.change(() => {
      storedConnector(configs, name);
      if (tasks.length > 0 && configs.targetStateOf(name) === 'STOPPED')
        throw new HttpError(
          400,
          `Cannot submit non-empty set of task configs for stopped connector ${name}`,
        );
      return configEntries.tasks(name, tasks);
    });
  }

  /** Makes sure that no task of an earlier division of the work can still write. KIP-618. */
  fence(name: string): Promise<void> {
    const { configs, clients, variables } = this.#parts;
    return this.change(async () => {
      const { properties, tasks } = storedConnector(configs, name);
      if (configs.isFenced(name)) return [];
      await using client = clients.open(
        `connector-adminclient-${name}`,
        'admin',
        variables.resolve(properties),
      );
      const length = configs.fencings.get(name)?.taskCount ?? 0;
      await Promise.all(
        Array.from({ length }, (_, task) =>
          client.admin().fenceProducer(this.transactionalIdOf(name, task)),
        ),
      );
      return [configEntries.fencing(name, tasks.length)];
    });
  }

  transactionalIdOf(name: string, task: number): string {
    return `${this.#parts.config['group.id']}-${name}-${task}`;
  }

  /** Like `putTasks`, on any worker. */
  requestTasks(name: string, tasks: readonly Properties[]): Promise<void> {
    return this.orAsk(this.putTasks(name, tasks), `POST ${connectorPath(name)}/tasks`, tasks);
  }

  /** Like `fence`, on any worker. */
  requestFencing(name: string): Promise<void> {
    return this.orAsk(this.fence(name), `PUT ${connectorPath(name)}/fence`);
  }

  /** If the change turns out to be for another worker, sends this request there. */
  async orAsk(change: Promise<unknown>, line: string, body?: unknown): Promise<void> {
    const { configs, tls, askWorker } = this.#parts;
    await change.catch(async (error: unknown) => {
      if (!(error instanceof Elsewhere)) throw error;
      await askWorker(error.url, line, { body, tls, sessionKey: configs.sessionKey?.key });
      await configs.log.catchUp();
    });
  }

  /** Writes a new session key, if this worker leads and one is due. */
  async renewSessionKey(): Promise<void> {
    const { configs, config, membership, report, time, random } = this.#parts;
    const lifetimeMs = config['inter.worker.key.ttl.ms'] || Infinity;
    const isDue = (): boolean =>
      configs.sessionKey === undefined ||
      time.clock.nowMs() > configs.sessionKey.createdAtMs + lifetimeMs;
    if (!membership.isLeader || !isDue()) return;
    const entry = () => configEntries.sessionKey(Buffer.from(random.bytes(32)), time.clock.nowMs());
    await this.change(() => (isDue() ? [entry()] : [])).catch((error: unknown) =>
      report.warn('cannot write a session key', { error: String(error) }),
    );
  }

  /** With exactly-once support, a former leader must not be able to write. */
  async #fencingProducer(): Promise<Producer | undefined> {
    const { client, config, membership, time } = this.#parts;
    if (config['exactly.once.source.support'] === 'disabled') return undefined;
    if (this.#writer?.generation === membership.generation) return this.#writer.producer;
    this.#dropProducer();
    while (!(await membership.confirm())) {
      await time.clock.sleep(CONFIRM_PAUSE_MS);
      this.demand();
    }
    const producer = client.producer({ transactionalId: `connect-cluster-${config['group.id']}` });
    this.#writer = { producer, generation: membership.generation };
    await producer.initTransactions().catch((error: unknown) => {
      this.#dropProducer();
      throw error;
    });
    return producer;
  }

  #dropProducer(): void {
    this.#writer?.producer.close({ timeoutMs: 0 }).catch(() => undefined);
    this.#writer = undefined;
  }
}
