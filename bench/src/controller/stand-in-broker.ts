/**
 * A broker as the controller sees it, without replicas: it registers, sends heartbeats, fetches the
 * metadata log, adds followers to the ISR, and reports the log ends of partitions without a leader.
 *
 * It discards what it fetches, and reads a controller's state instead, since a hundred copies of the
 * metadata do not fit into one process.
 */
import type { BrokerInsides } from '@odradek/broker';
import {
  type BrokerConnection,
  type Call,
  ClientError,
  openConnection,
} from '@odradek/client/connection';
import {
  CLIENT_PORT,
  CLUSTER_ID,
  CONTROLLER_PORT,
  type SimulatedMachine,
  type SimulatedWorld,
} from '@odradek/sim';
import {
  type Decoded,
  type Encodable,
  errorCode,
  METADATA_TOPIC_UUID,
  type MessageDefinition,
} from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { batchLastOffset, batchLeaderEpoch, batchPositions } from '@odradek/wire/records';
import type { Duties } from './duties.ts';
import { answerController, type Replica } from './stand-in-answers.ts';

type Metadata = BrokerInsides['metadata'];

interface StandInParts {
  readonly id: number;
  readonly machine: SimulatedMachine;
  /** Host names by node id. */
  readonly controllers: ReadonlyMap<number, string>;
  /** That of the running controller that has applied the most. */
  readonly metadata: () => Metadata;
  readonly duties: () => Duties;
}

/** The defaults of a broker. */
const HEARTBEAT_MS = 500;
const FETCH_WAIT_MS = 500;
const FETCH_TIMEOUT_MS = 2000;
const FETCH_BYTES = 1024 * 1024;
const HEARTBEAT_TIMEOUT_MS = 4500;
const ISR_CHANGES_MAX = 1000;
const RETRY_MS = 50;
const SKIP_MS = 20;
const RACKS = 3;

export class StandInBroker {
  readonly id: number;
  readonly machine: SimulatedMachine;
  readonly rack: string;
  replicas: readonly Replica[] = [];
  /** Records below this offset have been fetched, and are committed. */
  offset = 0;
  /** The controller that accepted the last heartbeat. */
  confirmedBy = -1;
  /** It takes the committed records as read, which spares the simulation their transfer. */
  skipsLog = false;
  readonly #parts: StandInParts;
  readonly #connections = new Map<string, BrokerConnection>();
  #world: SimulatedWorld;
  readonly #directoryId: string;
  #epoch = -1;
  #leader = { id: -1, epoch: 0 };
  #fetched = { offset: 0, epoch: 0 };
  #wake = (): void => undefined;

  constructor(parts: StandInParts) {
    this.#parts = parts;
    this.id = parts.id;
    this.machine = parts.machine;
    this.rack = `rack${parts.id % RACKS}`;
    this.#world = parts.machine.boot();
    this.#directoryId = this.#world.random.uuid();
  }

  /** A broker that has run before comes back as after a crash. */
  start(): void {
    if (!this.machine.isRunning) this.#world = this.machine.boot();
    this.#connections.clear();
    this.confirmedBy = -1;
    void this.#world.network.listen({ host: this.machine.name, port: CLIENT_PORT }, (connection) =>
      answerController(connection, this),
    );
    void this.#follow();
    void this.#beat();
    void this.#expand();
  }

  async #follow(): Promise<void> {
    const { clock } = this.#world;
    const ids = [...this.#parts.controllers.keys()];
    for (let to = this.#leader.id; ;) {
      while (this.skipsLog) {
        await clock.sleep(SKIP_MS);
        const { appliedOffset: offset, quorum } = this.#parts.metadata();
        this.#fetched = { offset, epoch: quorum.stored.epochBefore(offset) };
        this.offset = offset;
      }
      const fetched = await this.#fetch(to);
      const { leaderId = -1, leaderEpoch = -1 } = fetched?.currentLeader ?? {};
      const isNews = leaderId >= 0 && leaderEpoch > this.#leader.epoch;
      if (isNews) {
        this.#leader = { id: leaderId, epoch: leaderEpoch };
        to = leaderId;
        for (const connection of this.#connections.values()) connection.destroy();
        this.#wake();
      } else if (fetched?.errorCode !== errorCode.NONE) {
        to = ids[(ids.indexOf(to) + 1) % ids.length] ?? -1;
        await clock.sleep(RETRY_MS);
      }
      if (fetched?.errorCode === errorCode.NONE) this.#take(fetched);
    }
  }

  async #fetch(to: number): Promise<Fetched | undefined> {
    const partition = {
      partition: 0,
      currentLeaderEpoch: this.#leader.epoch,
      fetchOffset: this.#fetched.offset,
      lastFetchedEpoch: this.#fetched.epoch,
      partitionMaxBytes: FETCH_BYTES,
      replicaDirectoryId: this.#directoryId,
      highWatermark: this.offset,
    };
    const body = {
      clusterId: CLUSTER_ID,
      replicaState: { replicaId: this.id, replicaEpoch: -1 },
      maxWaitMs: FETCH_WAIT_MS,
      minBytes: 0,
      maxBytes: FETCH_BYTES,
      topics: [{ topicId: METADATA_TOPIC_UUID, partitions: [partition] }],
    };
    const response = await this.#ask('fetch', wire.fetch, body, to);
    return response?.responses[0]?.partitions[0];
  }

  #take({ records, highWatermark, divergingEpoch, snapshotId }: Fetched): void {
    // It goes on behind a snapshot without downloading it.
    for (const { endOffset: offset, epoch } of [divergingEpoch, snapshotId])
      if (offset >= 0) this.#fetched = { offset, epoch };
    if (records !== null)
      for (const at of batchPositions(records)) {
        this.#fetched = {
          offset: batchLastOffset(records, at) + 1,
          epoch: batchLeaderEpoch(records, at),
        };
      }
    this.offset = Math.max(this.offset, Math.min(highWatermark, this.#fetched.offset));
  }

  async #beat(): Promise<void> {
    const { clock, random } = this.#world;
    const { features } = this.#parts.metadata().node;
    const registration = {
      ...{ brokerId: this.id, clusterId: CLUSTER_ID, incarnationId: random.uuid(), features },
      listeners: [
        { name: 'PLAINTEXT', host: this.machine.name, port: CLIENT_PORT, securityProtocol: 0 },
      ],
      rack: this.rack,
      logDirs: [this.#directoryId],
    };
    for (this.#epoch = -1; this.#epoch < 0; await clock.sleep(RETRY_MS)) {
      const reply = await this.#ask('heartbeat', wire.brokerRegistration, registration);
      if (reply?.errorCode === errorCode.NONE) this.#epoch = reply.brokerEpoch;
    }
    for (;;) {
      const to = this.#leader.id;
      const reply = await this.#ask('heartbeat', wire.brokerHeartbeat, {
        ...{ brokerId: this.id, brokerEpoch: this.#epoch, wantFence: false, wantShutDown: false },
        currentMetadataOffset: this.offset - 1,
        logEnds: this.#logEnds(),
      });
      const isAccepted = reply?.errorCode === errorCode.NONE && !reply.isFenced;
      if (isAccepted) this.confirmedBy = to;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
        clock.after(isAccepted ? HEARTBEAT_MS : RETRY_MS, resolve);
      });
    }
  }

  #logEnds() {
    if (this.offset <= this.#epoch) return [];
    return (this.#parts.duties().leaderless.get(this.id) ?? []).map(
      ({ topicId, partition, leaderEpoch }) => ({
        topicId,
        partition,
        leaderEpoch,
        directoryId: this.#directoryId,
        lastEpoch: 0,
        lastEpochStartOffset: 0,
        endOffset: 1,
        highWatermark: 1,
      }),
    );
  }

  async #expand(): Promise<void> {
    for (let answeredAt = 0; ;) {
      await this.#world.clock.sleep(HEARTBEAT_MS);
      const { offset, isrChanges } = this.#parts.duties();
      const topics = isrChanges.get(this.id)?.slice(0, ISR_CHANGES_MAX) ?? [];
      // A real broker knows the answer to its last request, and does not propose the same again.
      if (this.confirmedBy < 0 || topics.length === 0 || offset < answeredAt) continue;
      await this.#ask('isr', wire.alterPartition, {
        brokerId: this.id,
        brokerEpoch: this.#epoch,
        topics,
      });
      answeredAt = this.#parts.metadata().appliedOffset;
    }
  }

  /** Each purpose has its own connection. `undefined` if there is no answer. */
  async #ask<Request extends MessageDefinition, Response extends MessageDefinition>(
    purpose: 'fetch' | 'heartbeat' | 'isr',
    call: Call<Request, Response>,
    body: Encodable<Request>,
    to = this.#leader.id,
  ): Promise<Decoded<Response> | undefined> {
    const host = this.#parts.controllers.get(to);
    if (host === undefined) return undefined;
    const timeoutMs = purpose === 'fetch' ? FETCH_TIMEOUT_MS : HEARTBEAT_TIMEOUT_MS;
    try {
      let connection = this.#connections.get(`${purpose} ${to}`);
      if (connection?.isOpen !== true) {
        const options = {
          clientId: purpose,
          connectTimeoutMs: FETCH_TIMEOUT_MS,
          responseBytesMax: 2 ** 30,
        };
        connection = await openConnection(this.#world, { host, port: CONTROLLER_PORT }, options);
        this.#connections.set(`${purpose} ${to}`, connection);
      }
      return await connection.ask(call, connection.versionOf(call), body, { timeoutMs });
    } catch (error) {
      if (error instanceof ClientError) return undefined;
      throw error;
    }
  }
}

type Fetched = Decoded<typeof wire.fetch.response>['responses'][number]['partitions'][number];
