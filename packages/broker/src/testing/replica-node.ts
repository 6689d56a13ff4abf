/** One broker of a `ReplicaCluster`: its replicas, its view of the metadata, and its way to others. */

import { LogDirectory } from '@odradek/log';
import {
  applyEntry,
  type ClusterCommandOf,
  type ClusterReplyOf,
  type ClusterState,
  configKey,
  newClusterState,
} from '@odradek/machines/cluster';
import type { SimulatedMachine, SimulatedWorld } from '@odradek/sim';
import { type Decoded, decode, encode, type MessageDefinition } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { BatchBuilder } from '@odradek/wire/records';
import type { BrokerParts } from '../api/broker-parts.ts';
import { type ApiHandler, handler } from '../api/handler.ts';
import { deleteRecords } from '../api/records/delete-records.ts';
import { fetch } from '../api/records/fetch.ts';
import { listOffsets } from '../api/records/list-offsets.ts';
import { offsetForLeaderEpoch } from '../api/records/offset-for-leader-epoch.ts';
import { produce } from '../api/records/produce.ts';
import { NodeConfig } from '../config/node-config.ts';
import { standaloneSettings } from '../config/standalone.ts';
import { Contracts } from '../contracts/contracts.ts';
import { Later } from '../hosting/later.ts';
import { ChangeCollector, type MetadataChanges } from '../metadata/changes.ts';
import { Turn } from '../net/turn.ts';
import { PeerUnavailable } from '../peers/peer-unavailable.ts';
import type { LeaderChannel } from '../replicas/fetcher.ts';
import type { Replica } from '../replicas/replica.ts';
import { ReplicaSet } from '../replicas/replica-set.ts';
import type { ReplicaCluster } from './replica-cluster.ts';

const DATA = '/data';
/** Followers send it to end a long poll, and ignore the response. */
const apiVersions = handler(wire.apiVersions, { permissions: [], handle: () => ({}) });
const handlersByKey = new Map<number, ApiHandler>(
  [fetch, listOffsets, offsetForLeaderEpoch, produce, deleteRecords, apiVersions].map((each) => [
    each.api.key,
    each,
  ]),
);

/** What lives as long as the process. */
interface Life {
  readonly world: SimulatedWorld;
  readonly config: NodeConfig;
  readonly state: ClusterState;
  readonly replicas: ReplicaSet;
  readonly parts: BrokerParts;
  readonly listeners: Set<(changes: MetadataChanges) => void>;
  /** Entries of the controller's log that it has heard of. */
  applied: number;
  brokerEpoch: number;
}

export class ReplicaNode {
  readonly id: number;
  readonly directoryId: string;
  readonly machine: SimulatedMachine;
  readonly #cluster: ReplicaCluster;
  readonly #settings: Readonly<Record<string, string>>;
  readonly #inFlight = new Map<(error: PeerUnavailable) => void, number>();
  #life: Life | undefined;

  constructor(cluster: ReplicaCluster, id: number, settings: Readonly<Record<string, string>>) {
    this.#cluster = cluster;
    this.id = id;
    this.#settings = settings;
    this.directoryId = `directory-${id}`.padEnd(22, 'A');
    this.machine = cluster.simulation.machine(`broker-${id}`);
  }

  get isRunning(): boolean {
    return this.machine.isRunning && this.#life !== undefined;
  }

  get world(): SimulatedWorld {
    return this.#alive.world;
  }

  get replicas(): ReplicaSet {
    return this.#alive.replicas;
  }

  replica(topic: string, partition: number): Replica | undefined {
    return this.#life?.replicas.byName(topic, partition);
  }

  get #alive(): Life {
    if (this.#life === undefined) throw new Error(`broker ${this.id} is down`);
    return this.#life;
  }

  /** Opens its directory, and then enters the cluster as `register` says. */
  boot(register: () => number): void {
    const world = this.machine.boot();
    const life = this.#newLife(world);
    this.#life = life;
    life.world.clock.after(0, () => {
      this.#hear(life, this.#cluster.log.length);
      life.replicas.start();
      life.brokerEpoch = register();
    });
  }

  #newLife(world: SimulatedWorld): Life {
    const texts = new Map([
      ...standaloneSettings(),
      ['node.id', String(this.id)],
      ['log.dirs', DATA],
      ...Object.entries(this.#settings),
    ]);
    const config = new NodeConfig(texts, world.report);
    const state = newClusterState();
    config.useStored((type, name) => state.configs.get(configKey(type, name)));
    const listeners = new Set<(changes: MetadataChanges) => void>();
    const epoch = (): number => life.brokerEpoch;
    const metadata = {
      nodeId: this.id,
      get brokerEpoch() {
        return epoch();
      },
      state,
      onChange: (listener: (changes: MetadataChanges) => void) => {
        listeners.add(listener);
        return () => listeners.delete(listener);
      },
      submit: (command: ClusterCommandOf<'alterPartitions'>) => this.#submit(world, command),
    };
    const peers = { broker: (id: number) => this.#channelTo(world, id) };
    world.disk.makeDirectory(DATA);
    const logs = LogDirectory.open(world, DATA);
    const turn = new Turn(world.clock);
    const directories = [{ id: this.directoryId, logs }];
    const set = { config, metadata, turn, peers } as never;
    const replicas = new ReplicaSet(world, directories, set);
    const quotas = { fetchBytesMax: () => Number.MAX_SAFE_INTEGER, fetchThrottleMs: () => 0 };
    const contracts = new Contracts(world);
    // A handler that asks for more than these fails the test that calls it.
    const parts = {
      world,
      config,
      metadata,
      replicas,
      quotas,
      contracts,
      health: { standing: 'member', areFollowersBehind: false },
      site: { isDraining: false },
    } as unknown as BrokerParts;
    const life = { world, config, state, replicas, parts, listeners, applied: 0, brokerEpoch: -1 };
    return life;
  }

  kill(): void {
    this.machine.kill();
    this.#life = undefined;
  }

  /** Requests to a broker that is gone fail. */
  lose(id: number): void {
    for (const [fail, to] of [...this.#inFlight]) {
      if (to !== id) continue;
      this.#inFlight.delete(fail);
      this.#life?.world.clock.after(5, () => fail(gone(id)));
    }
  }

  /** There is news in the controller's log: it comes here after a while, in order. */
  tell(): void {
    const life = this.#life;
    if (life === undefined) return;
    const length = this.#cluster.log.length;
    life.world.clock.after(1 + this.#cluster.random.integer(30), () => this.#hear(life, length));
  }

  #hear(life: Life, length: number): void {
    if (this.#life !== life || life.applied >= length) return;
    const collector = new ChangeCollector();
    for (const entry of this.#cluster.log.slice(life.applied, length)) {
      collector.collect(life.state, entry);
      applyEntry(life.state, entry);
    }
    life.applied = length;
    const changes = collector.take();
    for (const { resourceType, resourceName } of changes.configs) {
      life.config.resourceChanged(resourceType, resourceName);
    }
    for (const listener of life.listeners) listener(changes);
  }

  async #submit(
    { clock }: SimulatedWorld,
    command: ClusterCommandOf<'alterPartitions'>,
  ): Promise<ClusterReplyOf<'alterPartitions'>> {
    await clock.sleep(1 + this.#cluster.random.integer(10));
    // The request or the answer may be lost.
    if (this.#cluster.random.chance(0.02)) throw new Error('the request was lost');
    const reply = this.#cluster.run(command);
    await clock.sleep(1 + this.#cluster.random.integer(10));
    if (this.#cluster.random.chance(0.02)) throw new Error('the answer was lost');
    return reply;
  }

  #channelTo({ clock }: SimulatedWorld, id: number): LeaderChannel {
    let isClosed = false;
    const request: LeaderChannel['request'] = (call, body, _options, then) => {
      const version = call.stable.highest;
      const value = typeof body === 'function' ? body(version) : body;
      const bytes = encode(call.request, version, value);
      const fail = (error: PeerUnavailable): void => {
        if (!isClosed) then.fail(error);
      };
      this.#inFlight.set(fail, id);
      const answer = (frame: Buffer | undefined): void => {
        if (!this.#inFlight.delete(fail) || isClosed) return;
        if (frame === undefined) fail(gone(id));
        else then.receive(decode(call.response, version, frame), version, frame);
      };
      clock.after(1, () => {
        const target = this.#cluster.node(id);
        if (!target.isRunning || this.#cluster.isCut(this.id, id)) answer(undefined);
        else {
          target.serve(call.request.apiKey, version, bytes, (frame) => {
            clock.after(1, () => answer(frame));
          });
        }
      });
    };
    return {
      request,
      ask: (call, body, options) =>
        new Promise((receive, fail) => request(call, body, options, { receive, fail })),
      close: () => {
        isClosed = true;
      },
    };
  }

  /** Answers the bytes of a request with those of its answer. */
  serve(
    apiKey: number,
    version: number,
    bytes: Buffer,
    answered: (frame: Buffer) => void,
    clientId = 'test',
  ): void {
    const served = handlersByKey.get(apiKey);
    const life = this.#alive;
    if (served === undefined) throw new Error(`nobody answers API ${apiKey}`);
    life.world.clock.after(0, () => {
      const context = {
        apiKey,
        apiVersion: version,
        clientId,
        listenerName: 'PLAINTEXT',
        connection: { takesFiles: false },
        whenSent: undefined as (() => void) | undefined,
        whenClosed: undefined,
      };
      const request = decode(served.api.request, version, bytes);
      const reply = served.handle(request as never, context as never, life.parts);
      const send = (answer: object | undefined): void => {
        answered(encode(served.api.response, version, answer as never));
        context.whenSent?.();
      };
      if (reply instanceof Later) (reply as Later<object | undefined>).whenSettled(send);
      else send(reply as object);
    });
  }

  /** Asks in the newest version; the answers come into the list. */
  ask<Request extends MessageDefinition, Response extends MessageDefinition>(
    api: { readonly request: Request; readonly response: Response },
    body: object,
  ): Decoded<Response>[] {
    const answers: Decoded<Response>[] = [];
    const { request, response } = api;
    const version = request.versions.highest;
    const bytes = encode(request, version, body as never);
    this.serve(request.apiKey, version, bytes, (frame) => {
      answers.push(decode(response, version, frame));
    });
    return answers;
  }

  /** Sends one record to be written here; `answered` gets the error code and the offset. */
  produce(
    topic: string,
    partition: number,
    value: string,
    answered: (errorCode: number, offset: number) => void,
    { acks = -1, timeoutMs = 5000 } = {},
  ): void {
    const topicId = this.#alive.state.topics.get(topic)?.id ?? '';
    const batch = new BatchBuilder();
    const timestamp = this.world.clock.nowMs();
    batch.append({ timestamp, key: null, value: Buffer.from(value), headers: [] });
    const records = Buffer.from(batch.build());
    const topicData = [{ name: topic, topicId, partitionData: [{ index: partition, records }] }];
    const body = { transactionalId: null, acks, timeoutMs, topicData };
    const version = wire.produce.request.versions.highest;
    const bytes = encode(wire.produce.request, version, body as never);
    this.serve(wire.produce.request.apiKey, version, bytes, (frame) => {
      const answer = decode(wire.produce.response, version, frame);
      const result = answer.responses[0]?.partitionResponses[0];
      answered(result?.errorCode ?? -1, result?.baseOffset ?? -1);
    });
  }
}

function gone(id: number): PeerUnavailable {
  return new PeerUnavailable('closed', `broker ${id} is gone`);
}
