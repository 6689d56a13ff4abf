/**
 * What the coordinator has acknowledged persists, with commits, deletions, turns of the event loop,
 * changes of leadership and restarts on the same disk in any order.
 */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import { CoordinatorNode } from './testing/coordinator-node.ts';

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAABQ';
const GROUPS = ['a', 'b', 'c', 'd', 'e'];

/** A request, and the state that can be read when it is done. */
interface Asked {
  readonly order: number;
  readonly offset: number;
}

const NOTHING = -1;

class Life {
  node: CoordinatorNode = new CoordinatorNode();
  /** The states that may be read of a group: the last acknowledged one, or those of later requests. */
  readonly allowed = new Map<string, Asked[]>(
    GROUPS.map((groupId) => [groupId, [{ order: 0, offset: NOTHING }]]),
  );
  acknowledged = 0;
  #counter = 0;

  async begin(): Promise<void> {
    await this.node.groups.find('a');
  }

  commit(groupId: string): void {
    const offset = this.#counter + 1;
    this.#ask(groupId, offset, (done) => {
      const partition = { partitionIndex: 0, committedOffset: offset, committedLeaderEpoch: 0 };
      const request = {
        groupId,
        memberId: '',
        groupInstanceId: null,
        generationId: -1,
        retentionTimeMs: -1,
        topics: [
          {
            topic: 't',
            topicId: TOPIC_ID,
            partitions: [{ ...partition, committedMetadata: 'x'.repeat(offset % 700) }],
          },
        ],
        unknownGroupError: 22,
        isTransactional: false,
        knowsMemberEpochs: true,
      };
      this.node.groups.commit(request, (reply) => done(reply.errorCode));
    });
  }

  remove(groupId: string): void {
    this.#ask(groupId, NOTHING, (done) => this.node.groups.deleteGroup(groupId, done));
  }

  check(): void {
    for (const groupId of GROUPS) {
      let read: number | undefined;
      const who = { groupId, memberId: null, memberEpoch: -1 };
      const all = { ...who, topics: null, requireStable: true };
      this.node.groups.fetchOffsets(all, (reply) => {
        assert.equal(reply.errorCode, 0);
        read = reply.topics[0]?.partitions[0]?.committedOffset ?? NOTHING;
      });
      this.node.clock.endTurn();
      const offset = read ?? NOTHING;
      const allowed = this.allowed.get(groupId) ?? [];
      const found = allowed.filter((asked) => asked.offset === offset);
      const others = allowed.map((asked) => asked.offset).join(' or ');
      assert(found.length > 0, `${groupId}: ${offset} is not ${others}`);
      // Once a state was read, it is the oldest one that may still be read.
      this.allowed.set(groupId, found);
    }
  }

  #ask(groupId: string, offset: number, call: (done: (error: number) => void) => void): void {
    const order = ++this.#counter;
    this.allowed.get(groupId)?.push({ order, offset });
    call((error) => {
      if (error !== 0) return;
      this.acknowledged++;
      // Earlier requests can have no effect any more; later ones can.
      const present = this.allowed.get(groupId) ?? [];
      this.allowed.set(
        groupId,
        present.filter((asked) => asked.order >= order),
      );
    });
  }
}

const group = fc.constantFrom(...GROUPS);
const step = fc.oneof(
  { weight: 8, arbitrary: fc.record({ type: fc.constant('commit' as const), group }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('remove' as const), group }) },
  { weight: 3, arbitrary: fc.record({ type: fc.constant('turn' as const), group }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('lead' as const), group }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('restart' as const), group }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('check' as const), group }) },
);

suite('acknowledged commits', () => {
  test('survive changes of leadership and restarts', async () => {
    let acknowledged = 0;
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 80, size: 'max' }), async (steps) => {
        const life = new Life();
        await life.begin();
        for (const { type, group: groupId } of steps) {
          if (type === 'commit') life.commit(groupId);
          else if (type === 'remove') life.remove(groupId);
          else if (type === 'turn') life.node.clock.endTurn();
          else if (type === 'check') life.check();
          else if (type === 'restart') life.node = await life.node.restart();
          else for (const partition of life.node.replicas.keys()) life.node.lead(partition, 1);
        }
        life.check();
        acknowledged += life.acknowledged;
      }),
      { numRuns: 60 },
    );
    assert(acknowledged > 100, 'the lives had something in them');
  });
});
