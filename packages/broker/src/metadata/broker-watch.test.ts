import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import type { ProbeOutcome } from '../peers/peers.ts';
import { MetadataNode } from '../testing/metadata-node.ts';
import { type BrokerHeartbeat, BrokerWatch, type HeartbeatConnection } from './broker-watch.ts';

const sessionMs = 9000;

class Controller {
  readonly node: MetadataNode;
  readonly watch: BrokerWatch;
  readonly probed: number[] = [];
  outcome: ProbeOutcome = 'answers';

  constructor(node: MetadataNode) {
    this.node = node;
    const { world, config, metadata } = node;
    const probe = async (id: number): Promise<ProbeOutcome> => {
      this.probed.push(id);
      return this.outcome;
    };
    this.watch = new BrokerWatch(world, { config, metadata, peers: { probe } });
    this.watch.start();
  }

  static async start(): Promise<Controller> {
    return new Controller(await MetadataNode.start());
  }

  register(brokerId: number, incarnationId: string, logDir = `AAAAAAAAAAAAAAAAAAAA${brokerId}A`) {
    const { features } = [...this.node.metadata.state.brokers.values()][0] ?? { features: [] };
    return this.watch.register({
      brokerId,
      incarnationId,
      endPoints: [{ name: 'PLAINTEXT', host: 'there', port: 9092, securityProtocol: 0 }],
      features,
      rack: null,
      logDirs: [logDir, `BAAAAAAAAAAAAAAAAAAA${brokerId}A`],
      previousBrokerEpoch: -1,
    });
  }

  beat(
    [brokerId, brokerEpoch]: readonly [number, number],
    wishes: Partial<BrokerHeartbeat> = {},
    connection: HeartbeatConnection = { closed: false },
  ) {
    return this.watch.heartbeat(
      {
        brokerId,
        brokerEpoch,
        currentMetadataOffset: this.node.metadata.endOffset - 1,
        wantFence: false,
        wantShutDown: false,
        offlineLogDirs: [],
        cordonedLogDirs: null,
        ...wishes,
      },
      connection,
    );
  }

  /** Registers an unfenced broker, with the connection of its heartbeats. */
  async broker(brokerId: number, incarnationId = 'EAAAAAAAAAAAAAAAAAAAAA') {
    const { brokerEpoch } = await this.register(brokerId, incarnationId);
    const connection: HeartbeatConnection = { closed: false };
    const it = [brokerId, brokerEpoch] as const;
    await this.beat(it, {}, connection);
    return { it, connection };
  }

  /** Creates a partition with these replicas. */
  async share(brokerIds: readonly number[]): Promise<void> {
    const assignments = [{ partitionIndex: 0, brokerIds }];
    const topic = { name: 'shared', numPartitions: -1, replicationFactor: -1, configs: [] };
    const topics = [{ ...topic, assignments }];
    await this.node.metadata.submit({ type: 'createTopics', validateOnly: false, topics });
  }

  get #shared() {
    return this.node.metadata.state.topics.get('shared')?.partitions[0];
  }

  get leader(): number | undefined {
    return this.#shared?.leader;
  }

  get inSync(): readonly number[] | undefined {
    return this.#shared?.isr;
  }

  epochOf(brokerId: number): number {
    return this.node.metadata.state.brokers.get(brokerId)?.epoch ?? -1;
  }

  isFenced(brokerId: number): boolean | undefined {
    return this.node.metadata.state.brokers.get(brokerId)?.fenced;
  }

  pass(ms: number, step = ms): Promise<void> {
    for (let passed = 0; passed < ms; passed += step) this.node.world.clock.pass(step);
    return settled();
  }
}

/** Lets all tasks finish that do not wait for a timer. */
async function settled(): Promise<void> {
  await new Promise((resolve) => setImmediate(resolve));
}

suite('the controller’s watch on brokers', () => {
  test('unfences a broker that has read its own registration', async () => {
    const controller = await Controller.start();
    const registered = await controller.register(2, 'EAAAAAAAAAAAAAAAAAAAAA');
    assert.equal(registered.errorCode, errorCode.NONE);
    assert.equal(controller.isFenced(2), true);
    const it = [2, registered.brokerEpoch] as const;
    const behind = await controller.beat(it, { currentMetadataOffset: it[1] - 1 });
    assert.deepEqual([behind.isCaughtUp, behind.isFenced], [false, true]);
    const waiting = await controller.beat(it, { wantFence: true });
    assert.deepEqual([waiting.isCaughtUp, waiting.isFenced], [true, true]);
    const served = await controller.beat(it);
    assert.deepEqual([served.errorCode, served.isFenced], [errorCode.NONE, false]);
    assert.equal(controller.isFenced(2), false);
    const stale = await controller.beat([2, it[1] - 1]);
    assert.equal(stale.errorCode, errorCode.STALE_BROKER_EPOCH);
  });

  test('fences a broker at once if its process has died', async () => {
    const controller = await Controller.start();
    const { connection } = await controller.broker(2);
    controller.outcome = 'refused';
    connection.whenGone?.();
    await settled();
    assert.deepEqual(controller.probed, [2]);
    assert.equal(controller.isFenced(2), true);
  });

  test('waits for a broker that has only lost its connection', async () => {
    const controller = await Controller.start();
    const { it, connection } = await controller.broker(2);
    connection.whenGone?.();
    await settled();
    assert.equal(controller.isFenced(2), false);
    await controller.beat(it, {}, { closed: false });
    await controller.pass(sessionMs - 100, 500);
    assert.equal(controller.isFenced(2), false);
    await controller.pass(1500, 500);
    assert.equal(controller.isFenced(2), true);
    // It sends heartbeats again. The first may lack its symptoms.
    await controller.beat(it);
    assert.equal(controller.isFenced(2), true);
    await controller.beat(it);
    assert.equal(controller.isFenced(2), false);
  });

  test('soon fences a broker that does not answer a probe', async () => {
    const controller = await Controller.start();
    const { connection } = await controller.broker(2);
    controller.outcome = 'silent';
    connection.whenGone?.();
    await settled();
    assert.equal(controller.isFenced(2), false);
    await controller.pass(2500, 500);
    assert.equal(controller.isFenced(2), true);
  });

  test('fences nobody because it was suspended itself', async () => {
    const controller = await Controller.start();
    const { it } = await controller.broker(2);
    await controller.pass(2 * sessionMs);
    assert.equal(controller.isFenced(2), false);
    await controller.beat(it);
    assert.equal(controller.isFenced(2), false);
  });

  test('refuses a second process with the same id while the session of the first is valid', async () => {
    const controller = await Controller.start();
    const { connection } = await controller.broker(2);
    const other = ['FAAAAAAAAAAAAAAAAAAAAA', 'GAAAAAAAAAAAAAAAAAAAAA'] as const;
    const refused = await controller.register(2, ...other);
    assert.equal(refused.errorCode, errorCode.DUPLICATE_BROKER_REGISTRATION);
    connection.whenGone?.();
    const taken = await controller.register(2, ...other);
    assert.equal(taken.errorCode, errorCode.NONE);
    assert.equal(controller.isFenced(2), true);
  });

  test('accepts a new process with the same directories at once', async () => {
    const controller = await Controller.start();
    await controller.broker(2);
    const taken = await controller.register(2, 'FAAAAAAAAAAAAAAAAAAAAA');
    assert.equal(taken.errorCode, errorCode.NONE);
    assert.equal(controller.isFenced(2), true);
  });

  test('does not let a broker shut down if the only other replica may be dead', async () => {
    const controller = await Controller.start();
    const [two, three] = [await controller.broker(2), await controller.broker(3)];
    await controller.share([2, 3]);
    await controller.beat(two.it, { wantShutDown: true });
    await controller.pass(50);
    await controller.beat(two.it, { wantShutDown: true });
    assert.equal(controller.leader, 2);
    await controller.beat(three.it);
    await controller.beat(two.it, { wantShutDown: true });
    assert.equal(controller.leader, 3);
  });

  test('does not let a broker shut down until one of the other replicas has sent a heartbeat', async () => {
    const controller = await Controller.start();
    const [two, , four] = [
      await controller.broker(2),
      await controller.broker(3),
      await controller.broker(4),
    ];
    await controller.share([2, 3, 4]);
    await controller.beat(two.it, { wantShutDown: true });
    await controller.pass(50);
    await controller.beat(two.it, { wantShutDown: true });
    assert.deepEqual(controller.inSync, [2, 3, 4]);
    await controller.beat(four.it);
    await controller.beat(two.it, { wantShutDown: true });
    assert.deepEqual(controller.inSync, [3, 4]);
  });

  test('does not fence a broker after a change of controllers until another replica is alive', async () => {
    const before = await Controller.start();
    const [, three] = [await before.broker(2), await before.broker(3)];
    await before.share([2, 3]);
    before.watch.stop();
    const controller = new Controller(before.node);
    const connection: HeartbeatConnection = { closed: false };
    await controller.beat([2, before.epochOf(2)], {}, connection);
    controller.outcome = 'refused';
    connection.whenGone?.();
    await controller.pass(50);
    assert.deepEqual([controller.isFenced(2), controller.leader], [false, 2]);
    await controller.beat(three.it);
    await controller.pass(50);
    assert.deepEqual([controller.isFenced(2), controller.leader], [true, 3]);
  });

  test('does not count the previous registration of its own broker as alive', async () => {
    const controller = await Controller.start();
    const { metadata } = controller.node;
    const { it } = await controller.broker(2);
    await controller.share([2, metadata.nodeId]);
    const { brokerEpoch } = metadata;
    metadata.brokerEpoch = -1;
    await controller.beat(it, { wantShutDown: true });
    assert.equal(controller.leader, 2);
    metadata.brokerEpoch = brokerEpoch;
    await controller.beat(it, { wantShutDown: true });
    assert.equal(controller.leader, metadata.nodeId);
  });

  test('moves leaders before a broker stops', async () => {
    const controller = await Controller.start();
    const { it } = await controller.broker(2);
    const { metadata } = controller.node;
    const own = metadata.nodeId;
    await controller.share([2, own]);
    assert.equal(controller.leader, 2);
    const first = await controller.beat(it, { wantShutDown: true });
    assert.deepEqual([first.isFenced, first.shouldShutDown], [false, false]);
    assert.equal(controller.leader, own);
    // The other brokers must have read the change; this node's broker reports that with its heartbeat.
    const ownBroker = [own, metadata.brokerEpoch] as const;
    await controller.beat(ownBroker);
    const last = await controller.beat(it, { wantShutDown: true });
    assert.deepEqual([last.isFenced, last.shouldShutDown], [true, true]);
    assert.equal(controller.isFenced(2), true);
  });

  test('records failed and cordoned directories', async () => {
    const controller = await Controller.start();
    const { it } = await controller.broker(2);
    const broker = () => controller.node.metadata.state.brokers.get(2);
    const [lost = '', left = ''] = broker()?.logDirs ?? [];
    await controller.beat(it, { offlineLogDirs: [lost], cordonedLogDirs: [left] });
    assert.deepEqual(broker()?.logDirs, [left]);
    assert.notEqual(broker()?.cordonedLogDirs, null);
    assert.deepEqual(broker()?.cordonedLogDirs, [left]);
  });
});

suite('a large failure is handled in steps', () => {
  test('of fencings', async () => {
    const controller = await Controller.start();
    const ids = [2, 3, 4, 5, 6, 7];
    for (const id of ids) await controller.broker(id);
    const counts = new Set<number>();
    for (let ms = 0; ms < sessionMs + 1000; ms += 25) {
      await controller.pass(25);
      counts.add(ids.filter((id) => controller.isFenced(id)).length);
    }
    assert.deepEqual([...counts], [0, 4, 6]);
  });

  test('of registrations and unfencings when the brokers return', async () => {
    const controller = await Controller.start();
    const ids = [2, 3, 4, 5, 6, 7];
    const registering = ids.map((id) => controller.register(id, 'EAAAAAAAAAAAAAAAAAAAAA'));
    const { decidedState } = controller.node.metadata;
    assert.equal(ids.filter((id) => decidedState.brokers.has(id)).length, 4);
    await Promise.all(registering);
    const fencedAfterBeats = async (): Promise<number> => {
      const beats = ids.map((id) => controller.beat([id, controller.epochOf(id)]));
      return (await Promise.all(beats)).filter(({ isFenced }) => isFenced).length;
    };
    assert.deepEqual([await fencedAfterBeats(), await fencedAfterBeats()], [2, 0]);
  });

  test('of the search for leaders, which gets past the partitions that must wait', async () => {
    const controller = await Controller.start();
    const { metadata } = controller.node;
    for (const id of [2, 3, 4]) await controller.broker(id);
    for (const [name, brokerIds, length] of [
      ['a', [2, 4], 6000],
      ['b', [2, 4], 6000],
      ['c', [2, 3], 1500],
    ] as const) {
      const assignments = Array.from({ length }, (_, partitionIndex) => ({
        partitionIndex,
        brokerIds,
      }));
      const topic = { name, numPartitions: -1, replicationFactor: -1, configs: [], assignments };
      await metadata.submit({ type: 'createTopics', validateOnly: false, topics: [topic] });
    }
    await controller.pass(sessionMs + 1000, 25);
    const back = [];
    for (const id of [2, 3]) back.push((await controller.broker(id, 'FAAAAAAAAAAAAAAAAAAAAA')).it);
    const { id: topicId, partitions } = metadata.state.topics.get('c')!;
    const ledCount = () => partitions.filter(({ leader }) => leader === 3).length;
    for (const it of back) {
      const logEnds = partitions.map(({ leaderEpoch }, partition) => ({
        ...{ topicId, partition, leaderEpoch, lastEpoch: 0, lastEpochStartOffset: 0 },
        ...{ directoryId: `AAAAAAAAAAAAAAAAAAAA${it[0]}A`, endOffset: it[0], highWatermark: 0 },
      }));
      await controller.beat(it, { logEnds });
    }
    const counts = new Set<number>();
    for (let step = 0; step < 10; step++) {
      await controller.pass(10);
      counts.add(ledCount());
    }
    assert.deepEqual([...counts], [0, 1000, 1500]);
  });
});
