/**
 * Consumer groups against the one rule that counts: no partition is ever read by two members at a
 * time, whatever happens; and once everything is calm, every partition is read by somebody.
 *
 * Members are slow and forgetful, come and go, change their minds and lose answers; topics grow and
 * vanish; coordinators change, and the next one must know what the one before knew.
 */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import type { GroupPartition } from '../partition.ts';
import { Trial } from '../testing/trial.ts';
import { settleAll, TrialConsumer, type Wishes } from '../testing/trial-consumer.ts';

const NAMES = ['a', 'b', 'c', 'd', 'e'] as const;
const TOPICS = ['t', 'tu', 'v'] as const;

type Step =
  | { readonly do: 'join' | 'beat' | 'settle' | 'leave' | 'lose'; readonly who: number }
  | { readonly do: 'grow' | 'drop'; readonly topic: number }
  | { readonly do: 'pass'; readonly ms: number }
  | { readonly do: 'subscribe'; readonly who: number; readonly wishes: Wishes }
  | { readonly do: 'move' };

const wishes: fc.Arbitrary<Wishes> = fc.oneof(
  fc.constant({ subscribedTopicNames: ['t'] }),
  fc.constant({ subscribedTopicNames: ['t', 'v'] }),
  fc.constant({ subscribedTopicRegex: 't*' }),
  fc.constant({ subscribedTopicRegex: 'none*' }),
  fc.constant({ subscribedTopicNames: ['tu'], serverAssignor: 'range' }),
);

const who = fc.nat(NAMES.length - 1);
const step: fc.Arbitrary<Step> = fc.oneof(
  { arbitrary: fc.record({ do: fc.constant('join' as const), who }), weight: 3 },
  { arbitrary: fc.record({ do: fc.constant('beat' as const), who }), weight: 8 },
  { arbitrary: fc.record({ do: fc.constant('settle' as const), who }), weight: 6 },
  { arbitrary: fc.record({ do: fc.constant('leave' as const), who }), weight: 1 },
  { arbitrary: fc.record({ do: fc.constant('lose' as const), who }), weight: 1 },
  { arbitrary: fc.record({ do: fc.constant('subscribe' as const), who, wishes }), weight: 2 },
  { arbitrary: fc.record({ do: fc.constant('grow' as const), topic: fc.nat(2) }), weight: 1 },
  { arbitrary: fc.record({ do: fc.constant('drop' as const), topic: fc.nat(2) }), weight: 1 },
  {
    arbitrary: fc.record({
      do: fc.constant('pass' as const),
      ms: fc.integer({ max: 20_000, min: 1 }),
    }),
    weight: 2,
  },
  { arbitrary: fc.constant({ do: 'move' as const }), weight: 1 },
);

class World {
  readonly trial = new Trial();
  readonly consumers: TrialConsumer[];
  readonly counts = new Map<string, number>();
  readonly joined = new Set<TrialConsumer>();

  constructor(all: readonly Wishes[], intervalMs: number) {
    const times = this.trial.consumer.timesOf('g');
    this.trial.consumer.timesOf = () => ({ ...times, assignmentIntervalMs: intervalMs });
    this.consumers = NAMES.map((name, index) => new TrialConsumer(this.trial, name, all[index]));
    for (const topic of TOPICS) this.grow(topic);
  }

  take(next: Step): void {
    switch (next.do) {
      case 'pass':
        this.trial.pass(next.ms);
        this.#forgetFenced();
        return;
      case 'move':
        checkSame(this.trial.groups, this.trial.reload());
        this.trial.groups = this.trial.reload();
        return;
      case 'grow':
        this.grow(TOPICS[next.topic] ?? 't');
        return;
      case 'drop':
        this.#drop(TOPICS[next.topic] ?? 't');
        return;
      case 'subscribe':
        this.#subscribe(this.consumers[next.who], next.wishes);
        return;
      default:
        this.#consumer(next.do, this.consumers[next.who]);
    }
  }

  grow(topic: string): void {
    const count = (this.counts.get(topic) ?? 0) + 2;
    this.counts.set(topic, count);
    const hasNew = this.trial.topics.byName(topic) === undefined;
    this.trial.topics.put(topic, count);
    this.trial.groups.topicsChanged(new Set([topic]), { hasNew });
  }

  #subscribe(consumer: TrialConsumer | undefined, next: Wishes): void {
    if (consumer === undefined || !this.joined.has(consumer)) return;
    if (consumer.subscribe(next).errorCode !== 0) this.#fenced(consumer);
  }

  #drop(topic: string): void {
    this.counts.delete(topic);
    this.trial.topics.remove(topic);
    this.trial.groups.topicsChanged(new Set([topic]), { hasNew: false });
  }

  #consumer(action: 'join' | 'beat' | 'settle' | 'leave' | 'lose', consumer?: TrialConsumer): void {
    if (consumer === undefined) return;
    if (action === 'join') {
      consumer.join();
      this.joined.add(consumer);
      return;
    }
    if (!this.joined.has(consumer)) return;
    if (action === 'leave') {
      consumer.leave();
      this.joined.delete(consumer);
    } else if (action === 'settle') {
      consumer.settle();
    } else {
      const { epoch, assigned } = consumer;
      // One that is about to take what it was given says that it does not have it, which is true
      // for the moment: an answer to that must not get lost. The protocol has this hole.
      if (action === 'lose' && assigned !== undefined) return;
      const reply = consumer.beat();
      // The answer never came: it goes on as it was, and says all that it has after such an error.
      if (action === 'lose') {
        consumer.epoch = epoch;
        consumer.assigned = assigned;
        consumer.isInDoubt = true;
      }
      if (reply.errorCode !== 0) this.#fenced(consumer);
    }
  }

  /** A member that is fenced reads nothing any more. */
  #fenced(consumer: TrialConsumer): void {
    consumer.owned = [];
    consumer.assigned = undefined;
    this.joined.delete(consumer);
  }

  /** Sessions end on both sides: a client that has not been answered stops reading, too. */
  #forgetFenced(): void {
    const { members } = this.trial.groups.consumers.describe('g');
    const known = new Set(members.map(({ memberId }) => memberId));
    for (const consumer of this.joined) if (!known.has(consumer.memberId)) this.#fenced(consumer);
  }

  checkNobodyShares(): void {
    const owners = new Map<string, string>();
    for (const { memberId, owned } of this.consumers) {
      for (const { topicId, partitions } of owned) {
        for (const partition of partitions) {
          const name = `${topicId}-${partition}`;
          assert.equal(owners.get(name), undefined, `${name}: ${memberId} and another one`);
          owners.set(name, memberId);
        }
      }
    }
  }

  checkAllIsRead(): void {
    const members = [...this.joined];
    if (members.length === 0) return;
    const described = this.trial.groups.consumers.describe('g');
    assert.equal(described.groupState, 'Stable');
    const wanted = new Set<string>();
    for (const { subscribedTopicNames, subscribedTopicRegex } of described.members) {
      for (const name of subscribedTopicNames) wanted.add(name);
      if (subscribedTopicRegex === 't*') for (const name of ['t', 'tu']) wanted.add(name);
    }
    for (const name of wanted) {
      const topic = this.trial.topics.byName(name);
      if (topic === undefined) continue;
      const read = members.flatMap((consumer) => consumer.partitionsOf(topic.id));
      const all = Array.from({ length: topic.partitionCount }, (_, index) => index);
      assert.deepEqual(
        read.toSorted((a, b) => a - b),
        all,
        name,
      );
    }
  }
}

/** What one coordinator knows and what the next one reads out of the log must be the same. */
function checkSame(a: GroupPartition, b: GroupPartition): void {
  assert.deepEqual(a.consumers.describe('g'), b.consumers.describe('g'));
}

suite('consumer groups, whatever happens', () => {
  test('no partition is read by two at a time, and all are read in the end', async () => {
    await fc.assert(
      fc.property(
        fc.array(step, { minLength: 10, maxLength: 80, size: 'max' }),
        fc.array(wishes, { minLength: NAMES.length, maxLength: NAMES.length }),
        fc.constantFrom(0, 1_000),
        (steps, all, intervalMs) => {
          const world = new World(all, intervalMs);
          for (const next of steps) {
            world.take(next);
            world.checkNobodyShares();
          }
          // Patterns are looked up at most every ten seconds, targets every second; and who was
          // fenced and does not come again is there until its session ends.
          for (let round = 0; round < 5; round++) {
            settleAll(world.trial, [...world.joined], 3);
            world.checkNobodyShares();
            world.take({ do: 'pass', ms: 10_001 });
          }
          settleAll(world.trial, [...world.joined], 8);
          world.checkAllIsRead();
          checkSame(world.trial.groups, world.trial.reload());
        },
      ),
      { numRuns: 300 },
    );
  });
});
