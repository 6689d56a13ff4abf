/**
 * A fake broker on a simulated network. Tests define its answers; it only knows the protocol's
 * frames, and answers Metadata for the topics that a test defines.
 */
import { type SimulatedMachine, type SimulatedWorld, Simulation } from '@odradek/sim';
import {
  apiOf,
  type Decoded,
  decode,
  decodeRequestHead,
  type Encodable,
  encodeResponseFrame,
  errorCode,
  type MessageDefinition,
} from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { Connection } from '@odradek/world';
import { FrameReader } from '../net/frames.ts';

/** A received request. */
interface Asked {
  readonly apiKey: number;
  readonly version: number;
  readonly correlationId: number;
  readonly clientId: string | null;
  readonly connection: Connection;
  /** The id of the node that received it; 1 unless there are several. */
  readonly nodeId: number;
}

/**
 * `nothing`: the request has no answer. `silence`: the connection never answers again, because
 * answers are sent in order. `close`: the connection closes.
 */
export type NoAnswer = 'nothing' | 'silence' | 'close';

type Answerer = (body: unknown, asked: Asked) => Promise<object | NoAnswer>;

interface ScriptedTopic {
  readonly id: string;
  readonly partitionCount: number;
  leaderEpoch: number;
  /** Its partitions have a leader unless this is false. */
  isLed?: boolean;
  /** The leader of each partition, if it is not node 1. */
  leaders?: number[];
  /** The nodes that have not learned of it yet. */
  unknownTo?: readonly number[];
}

export const HOST = 'broker';
export const PORT = 9092;

export class ScriptedBroker {
  readonly world: SimulatedWorld;
  readonly asked: Asked[] = [];
  readonly topics = new Map<string, ScriptedTopic>();
  readonly connections = new Set<Connection>();
  readonly #answerers = new Map<number, Answerer>();
  /** The last pending answer of each connection, for the order. */
  readonly #last = new Map<Connection, Promise<void>>();
  readonly #silent = new Set<Connection>();
  /** The highest supported versions, where they are lower than in the definitions. */
  readonly versionMax = new Map<number, number>();
  /** The cluster's finalized feature levels. */
  readonly features = new Map<string, number>();
  /** The advertised ports, where they differ from the real ones. */
  readonly advertisedPorts = new Map<number, number>();
  /** The number of nodes, each with its own port. */
  readonly nodeCount: number;
  #topicCount = 0;

  constructor(world: SimulatedWorld, nodeCount = 1) {
    this.world = world;
    this.nodeCount = nodeCount;
    this.on(wire.apiVersions.request, wire.apiVersions.response, () => ({
      apiKeys: [...this.#answerers.keys()].map((apiKey) => {
        const versions = apiOf(apiKey)?.versions ?? { lowest: 0, highest: 0 };
        const maxVersion = this.versionMax.get(apiKey) ?? versions.highest;
        return { apiKey, minVersion: versions.lowest, maxVersion };
      }),
      finalizedFeaturesEpoch: 1,
      finalizedFeatures: Array.from(this.features, ([name, level]) => ({
        name,
        minVersionLevel: level,
        maxVersionLevel: level,
      })),
    }));
    this.on(wire.metadata.request, wire.metadata.response, ({ topics }, { nodeId }) =>
      this.#describe(topics, nodeId),
    );
    this.on(wire.findCoordinator.request, wire.findCoordinator.response, ({ coordinatorKeys }) => ({
      coordinators: coordinatorKeys.map((key) => ({ key, nodeId: 1, host: HOST, port: PORT })),
    }));
    this.on(wire.initProducerId.request, wire.initProducerId.response, () => ({
      producerId: 7,
      producerEpoch: 0,
    }));
  }

  addTopic(name: string, partitionCount: number): ScriptedTopic {
    this.#topicCount += 1;
    const id = `T${String(this.#topicCount).padStart(20, 'A')}A`;
    const topic: ScriptedTopic = { id, partitionCount, leaderEpoch: 0 };
    this.topics.set(name, topic);
    return topic;
  }

  nameOf(topicId: string): string | undefined {
    for (const [name, { id }] of this.topics) if (id === topicId) return name;
    return undefined;
  }

  /** Sets the answer to all further requests of this API. */
  on<Request extends MessageDefinition, Response extends MessageDefinition>(
    request: Request,
    _response: Response,
    answer: (
      body: Decoded<Request>,
      asked: Asked,
    ) => Encodable<Response> | NoAnswer | Promise<Encodable<Response> | NoAnswer>,
  ): void {
    this.#answerers.set(request.apiKey, async (body, asked) =>
      answer(body as Decoded<Request>, asked),
    );
  }

  countOf({ apiKey }: MessageDefinition): number {
    return this.asked.filter((each) => each.apiKey === apiKey).length;
  }

  async start(): Promise<void> {
    for (const { nodeId, ...address } of this.#nodes) await this.#listen(nodeId, address);
  }

  get #nodes(): readonly {
    readonly nodeId: number;
    readonly host: string;
    readonly port: number;
  }[] {
    return Array.from({ length: this.nodeCount }, (_, place) => ({
      nodeId: place + 1,
      host: HOST,
      port: PORT + place,
    }));
  }

  async #listen(nodeId: number, address: { host: string; port: number }): Promise<void> {
    await this.world.network.listen(address, (connection) => {
      this.connections.add(connection);
      const frames = new FrameReader(1 << 30, (frame) => {
        this.#onRequest(connection, frame, nodeId);
      });
      connection.start({
        onData: (chunk) => frames.push(chunk),
        onDrain: () => undefined,
        onClose: () => {
          this.connections.delete(connection);
          connection.end();
        },
      });
    });
  }

  /** Closes all connections, as if the process had died. */
  dropConnections(): void {
    for (const connection of [...this.connections]) connection.destroy();
  }

  #onRequest(connection: Connection, frame: Buffer, nodeId: number): void {
    const head = decodeRequestHead(frame);
    const { apiKey, apiVersion: version, correlationId, clientId } = head;
    const api = apiOf(apiKey);
    const answerer = this.#answerers.get(apiKey);
    if (api === undefined || answerer === undefined) return connection.destroy();
    const asked = { apiKey, version, correlationId, clientId, connection, nodeId };
    this.asked.push(asked);
    if (version > (this.versionMax.get(apiKey) ?? api.versions.highest)) {
      const body = {
        errorCode: errorCode.UNSUPPORTED_VERSION,
        apiKeys: [{ apiKey, minVersion: 0, maxVersion: this.versionMax.get(apiKey) ?? 0 }],
      };
      connection.write(encodeResponseFrame(wire.apiVersions.response, 0, correlationId, body));
      return;
    }
    const body = decode(api.request, version, frame, head.bodyAt);
    const before = this.#last.get(connection) ?? Promise.resolve();
    const answering = answerer(body, asked);
    this.#last.set(
      connection,
      before.then(async () => {
        const answer = await answering;
        if (answer === 'silence') this.#silent.add(connection);
        if (answer === 'nothing' || this.#silent.has(connection)) return;
        if (answer === 'close') return connection.destroy();
        const encodable = answer as Encodable<MessageDefinition>;
        connection.write(encodeResponseFrame(api.response, version, correlationId, encodable));
      }),
    );
  }

  #describe(
    asked: Decoded<typeof wire.metadata.request>['topics'],
    nodeId: number,
  ): Encodable<typeof wire.metadata.response> {
    const names = asked === null ? [...this.topics.keys()] : asked.map(({ name }) => name ?? '');
    return {
      brokers: this.#nodes.map((node) => ({
        ...node,
        port: this.advertisedPorts.get(node.nodeId) ?? node.port,
      })),
      clusterId: 'scripted',
      controllerId: 1,
      topics: names.map((name) => {
        const topic = this.topics.get(name);
        if (topic === undefined || topic.unknownTo?.includes(nodeId))
          return { name, errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION };
        return {
          name,
          topicId: topic.id,
          partitions: Array.from({ length: topic.partitionCount }, (_, partitionIndex) => ({
            partitionIndex,
            leaderId: topic.isLed === false ? -1 : (topic.leaders?.[partitionIndex] ?? 1),
            leaderEpoch: topic.leaderEpoch,
            replicaNodes: [1],
            isrNodes: [1],
          })),
        };
      }),
    };
  }
}

export interface ScriptedContext {
  readonly broker: ScriptedBroker;
  /** The client's world. */
  readonly world: SimulatedWorld;
  readonly simulation: Simulation;
}

/** Runs a test with a fake broker and a client in simulated time. */
export async function play<T>(
  script: (context: ScriptedContext) => Promise<T>,
  {
    seed = 1,
    untilMs = 600_000,
    nodeCount = 1,
  }: { seed?: number; untilMs?: number; nodeCount?: number } = {},
): Promise<T> {
  const simulation = new Simulation({ seed });
  const brokerMachine: SimulatedMachine = simulation.machine(HOST);
  const clientMachine = simulation.machine('client');
  return simulation.play(
    async () => {
      const broker = new ScriptedBroker(brokerMachine.boot(), nodeCount);
      await broker.start();
      return script({ broker, world: clientMachine.boot(), simulation });
    },
    { untilMs },
  );
}
