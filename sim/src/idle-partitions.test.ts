/** A fetch session passes over idle partitions, and still misses nothing that happens to them. */
import assert from 'node:assert/strict';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { BatchBuilder } from '@odradek/wire/records';
import { Asker, type Respondent } from './cluster/asker.ts';
import { createTopic, produceBytes } from './requests/questions.ts';
import { type Stage, scenario } from './stage.ts';

const PARTITIONS = 100;
const WAIT_MS = 1500;

function toLeader({ cluster }: Stage, name: string): Asker {
  return new Asker(cluster.client(name), cluster.bootstrap[0]!);
}

/** A consumer of all partitions of the topic `t`. */
class Session {
  readonly #stage: Stage;
  readonly #asker: Respondent;
  readonly #writer: Respondent;
  #id = 0;
  #epoch = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#asker = toLeader(stage, 'consumer');
    this.#writer = stage.site.connect();
  }

  static async open(stage: Stage): Promise<Session> {
    await createTopic(stage.site.connect(), {
      name: 't',
      partitionCount: PARTITIONS,
      replicas: [1, 2],
    });
    await stage.site.sleep(2000);
    const session = new Session(stage);
    await session.fetch(Array.from({ length: PARTITIONS }, (_, partition) => [partition, 0]));
    await session.fetch();
    return session;
  }

  async fetch(positions: readonly (readonly [partition: number, offset: number])[] = []) {
    const partitions = positions.map(([partition, fetchOffset]) => ({
      partition,
      fetchOffset,
      partitionMaxBytes: 10_000,
    }));
    const startMs = this.#stage.site.nowMs;
    const { sessionId, responses } = await this.#asker.ask(
      { ...wire.fetch, version: 10 },
      {
        maxWaitMs: WAIT_MS,
        minBytes: 1,
        maxBytes: 100_000,
        sessionId: this.#id,
        sessionEpoch: this.#epoch++,
        topics: partitions.length === 0 ? [] : [{ topic: 't', partitions }],
      },
    );
    this.#id = sessionId;
    const hasWaited = this.#stage.site.nowMs - startMs >= WAIT_MS;
    return { hasWaited, partitions: responses.flatMap((topic) => topic.partitions) };
  }

  async write(partition: number): Promise<void> {
    const batch = new BatchBuilder();
    batch.append({ timestamp: this.#stage.site.timestamp, key: null, value: Buffer.from('v') });
    await produceBytes(this.#writer, { topic: 't', partition }, batch.build());
  }
}

scenario('fetches of consumers and followers visit only partitions with news', 1, async (stage) => {
  const session = await Session.open(stage);
  const { traffic } = stage.cluster.node(1).insides!.replicas.byName('t', 0)!;
  const before = traffic.fetchRequests;
  for (let partition = 0; partition < PARTITIONS; partition++) {
    const fetching = session.fetch(partition === 0 ? [] : [[partition - 1, 1]]);
    await session.write(partition);
    const { hasWaited, partitions } = await fetching;
    assert.equal(hasWaited, false);
    assert.deepEqual(
      partitions.map((each) => [each.partitionIndex, each.highWatermark]),
      [[partition, 1]],
    );
  }
  const visits = traffic.fetchRequests - before;
  assert.ok(visits <= 5 * PARTITIONS, `${visits} visits for ${PARTITIONS} records`);
});

scenario('an idle session waits, and its follower stays in sync', 1, async (stage) => {
  const session = await Session.open(stage);
  assert.deepEqual(await session.fetch(), { hasWaited: true, partitions: [] });
  await stage.site.sleep(40_000);
  assert.deepEqual(stage.site.stateOf(stage.partition)?.isr, [1, 2]);
});

scenario(
  'a new log start offset of an idle partition is in the next response',
  1,
  async (stage) => {
    const session = await Session.open(stage);
    await session.write(7);
    await session.fetch();
    const fetching = session.fetch([[7, 1]]);
    await stage.site.sleep(100);
    const topics = [{ name: 't', partitions: [{ partitionIndex: 7, offset: 1 }] }];
    await toLeader(stage, 'admin').ask(
      { ...wire.deleteRecords, version: 2 },
      { topics, timeoutMs: 1000 },
    );
    const { partitions } = await fetching;
    assert.deepEqual(
      partitions.map((each) => [each.partitionIndex, each.logStartOffset]),
      [[7, 1]],
    );
  },
);

scenario('a change of leader ends the wait for idle partitions', 1, async (stage) => {
  const session = await Session.open(stage);
  const fetching = session.fetch();
  await stage.site.sleep(100);
  await stage.stop([1]);
  const { hasWaited, partitions } = await fetching;
  assert.equal(hasWaited, false);
  assert.equal(partitions[0]?.errorCode, errorCode.NOT_LEADER_OR_FOLLOWER);
});

const LONG_POLL = { 'replica.fetch.wait.max.ms': '20000', 'replica.lag.time.max.ms': '60000' };

async function msToWrite(stage: Stage): Promise<number> {
  const startMs = stage.site.nowMs;
  await stage.write(1);
  return stage.site.nowMs - startMs;
}

scenario(
  'followers that wait for idle partitions copy a new topic at once',
  1,
  async (stage) => {
    await stage.create('idle', [1, 2, 3]);
    await stage.site.sleep(2000);
    await stage.create('t', [1, 2, 3]);
    assert.ok((await msToWrite(stage)) < 1000);
    assert.deepEqual(stage.site.stateOf(stage.partition)?.isr, [1, 2, 3]);
  },
  LONG_POLL,
);

scenario(
  'a follower that waits for idle partitions copies from a new leader at once',
  1,
  async (stage) => {
    await stage.create('idle', [2, 1]);
    await stage.create('t', [3, 2, 1]);
    await stage.write();
    await stage.site.sleep(2000);
    await stage.stop([3], 'kill');
    assert.ok((await msToWrite(stage)) < 1000);
    assert.deepEqual(stage.site.stateOf(stage.partition)?.isr, [2, 1]);
  },
  LONG_POLL,
);
