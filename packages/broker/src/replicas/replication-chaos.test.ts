/**
 * Brokers that are killed, cut off and moved at random while records are written with acks=all:
 * what was acknowledged is there in the end, once and on every replica, and no high watermark of a
 * broker ever went back while it stayed in its part.
 */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { readRecords } from '@odradek/wire/records';
import { ReplicaCluster } from '../testing/replica-cluster.ts';
import type { Replica } from './replica.ts';

const PARTITIONS = 3;
const settings = {
  'min.insync.replicas': '2',
  'replica.lag.time.max.ms': '1500',
  'replica.fetch.max.bytes': '400',
  'log.segment.bytes': '1048576',
};

class Chaos {
  readonly cluster: ReplicaCluster;
  /** By partition, what was acknowledged: the value and its offset. */
  readonly acknowledged: Map<string, number>[] = [];
  /** What some leader has shown as committed, by partition and offset. */
  readonly #committed: string[][] = [];
  readonly #watermarks = new WeakMap<Replica, { offset: number; epoch: number }>();
  #count = 0;
  unanswered = 0;

  constructor(seed: number) {
    this.cluster = new ReplicaCluster({ seed, brokers: 4, settings });
    for (let p = 0; p < PARTITIONS; p++) {
      this.acknowledged.push(new Map());
      this.#committed.push([]);
    }
  }

  async start(): Promise<void> {
    await this.cluster.start();
    this.cluster.createTopic('orders', [
      [1, 2, 3],
      [2, 3, 4],
      [3, 4, 1],
    ]);
    await this.cluster.pass(300);
  }

  step(): void {
    const { random } = this.cluster;
    const up = [...this.cluster.nodes.values()].filter(({ isRunning }) => isRunning);
    const down = [...this.cluster.nodes.values()].filter(({ isRunning }) => !isRunning);
    const die = random.integer(100);
    if (die < 6 && up.length > 2) this.cluster.kill(up[random.integer(up.length)]?.id ?? 0);
    else if (die < 14 && down.length > 0) this.cluster.boot(down[0]?.id ?? 0);
    else if (die < 18) this.cluster.cut(1 + random.integer(4), 1 + random.integer(4));
    else if (die < 24) this.cluster.heal();
    else if (die < 26) this.#elect();
    else if (die < 28) this.#reassign();
    else this.#produce();
    this.look();
  }

  #produce(): void {
    const { random } = this.cluster;
    const partition = random.integer(PARTITIONS);
    const leader = this.cluster.leader('orders', partition);
    if (leader?.replica('orders', partition) === undefined) return;
    const count = 1 + random.integer(3);
    for (let i = 0; i < count; i++) {
      const value = `value ${this.#count++}`;
      this.unanswered++;
      const answered = (code: number, offset: number): void => {
        this.unanswered--;
        if (code === 0) this.acknowledged[partition]?.set(value, offset);
      };
      leader.produce('orders', partition, value, answered, { timeoutMs: 3000 });
    }
  }

  #elect(): void {
    this.cluster.run({ type: 'electLeaders', election: 'preferred', partitions: null });
  }

  #reassign(): void {
    const { random } = this.cluster;
    const partition = random.integer(PARTITIONS);
    const { addingReplicas, removingReplicas } = this.cluster.partition('orders', partition);
    if (addingReplicas.length + removingReplicas.length > 0) return;
    const left = 1 + random.integer(4);
    const replicas = [1, 2, 3, 4].filter((id) => id !== left);
    this.cluster.run({
      type: 'alterReassignments',
      partitions: [{ topic: 'orders', partition, replicas }] as never,
      mayChangeReplicaCount: true,
    });
  }

  /** Remembers what is shown as committed, and sees that it stays what it is. */
  look(): void {
    for (const node of this.cluster.nodes.values()) {
      if (!node.isRunning) continue;
      for (let p = 0; p < PARTITIONS; p++) {
        const replica = node.replica('orders', p);
        if (replica === undefined || replica.closed) continue;
        const { highWatermark: offset, leaderEpoch: epoch } = replica;
        const before = this.#watermarks.get(replica);
        assert.ok(before === undefined || offset >= before.offset, 'a high watermark went back');
        assert.ok(offset <= replica.log.writtenEndOffset);
        this.#watermarks.set(replica, { offset, epoch });
        const committed = this.#committed[p] ?? [];
        const values = valuesIn(replica, before?.offset ?? 0, offset);
        for (const [at, value] of values) {
          const known = committed[at];
          assert.ok(known === undefined || known === value, `offset ${at} of ${p} has changed`);
          committed[at] = value;
        }
      }
    }
  }

  async end(): Promise<void> {
    const { cluster } = this;
    cluster.heal();
    for (const { id, isRunning } of cluster.nodes.values()) if (!isRunning) cluster.boot(id);
    for (let i = 0; i < 200 && !this.#isWell(); i++) await cluster.pass(100);
    assert.ok(this.#isWell(), 'the cluster does not become well');
    await cluster.pass(3000);
    for (let p = 0; p < PARTITIONS; p++) this.#check(p);
  }

  #isWell(): boolean {
    return [0, 1, 2].every((p) => {
      const { isr, replicas, leader, addingReplicas } = this.cluster.partition('orders', p);
      return leader > 0 && isr.length === replicas.length && addingReplicas.length === 0;
    });
  }

  #check(p: number): void {
    const { replicas, leader } = this.cluster.partition('orders', p);
    const led = this.cluster.node(leader).replica('orders', p);
    assert.ok(led !== undefined);
    const values = valuesIn(led, 0, led.highWatermark);
    for (const [value, offset] of this.acknowledged[p] ?? []) {
      assert.equal(values.get(offset), value, `${value} at ${offset} of ${p} is lost`);
    }
    for (const [offset, value] of (this.#committed[p] ?? []).entries()) {
      assert.equal(values.get(offset), value, `${value} at ${offset} of ${p} was shown`);
    }
    for (const id of replicas) {
      const replica = this.cluster.node(id).replica('orders', p);
      assert.ok(replica !== undefined);
      assert.deepEqual([...valuesIn(replica, 0, replica.endOffset)], [...values]);
      assert.equal(replica.highWatermark, led.highWatermark);
    }
  }
}

function valuesIn(replica: Replica, from: number, upTo: number): Map<number, string> {
  const values = new Map<number, string>();
  for (let offset = from; offset < upTo;) {
    const { records } = replica.log.read(offset, { bytesMax: 1 << 20, upTo, minOneBatch: true });
    if (records.length === 0) break;
    for (const record of readRecords(records)) {
      if (record.offset >= offset) values.set(record.offset, String(record.value));
      offset = Math.max(offset, record.offset + 1);
    }
  }
  return values;
}

suite('replication under harm', () => {
  const first = Number(process.env['REPLICATION_SEED'] ?? 1);
  const count = Number(process.env['REPLICATION_SEEDS'] ?? 12);
  for (let seed = first; seed < first + count; seed++) {
    test(`loses nothing that was acknowledged (seed ${seed})`, async () => {
      const chaos = new Chaos(seed);
      await chaos.start();
      for (let i = 0; i < 150; i++) {
        chaos.step();
        await chaos.cluster.pass(chaos.cluster.random.integer(120));
        chaos.look();
      }
      await chaos.end();
      const acknowledged = chaos.acknowledged.reduce((sum, { size }) => sum + size, 0);
      assert.ok(acknowledged > 10, `only ${acknowledged} were acknowledged`);
    });
  }
});
