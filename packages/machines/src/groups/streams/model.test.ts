/**
 * Whatever members do and in whatever order: no task is active twice, no process has a task twice,
 * and once all come regularly, everybody has what the target says and every task is somewhere. The
 * log tells all of it, also once it is compacted.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { GroupPartition } from '../partition.ts';
import { type LoggedEntry, Trial } from '../testing/trial.ts';
import type { DescribedStreamsMember } from './requests.ts';
import type { StreamsAssignment } from './streams-member.ts';
import { listTasks, type TaskIds } from './tasks.ts';
import { Member } from './testing/application.ts';
import { internal, part, topologyOf } from './testing/topologies.ts';

const MEMBERS = 4;
const topology = topologyOf(
  part('0', { sourceTopics: ['in'], stateChangelogTopics: [internal('log')] }),
  part('1', { sourceTopics: ['other'] }),
);

type Step =
  | { readonly type: 'join' | 'beat' | 'ping' | 'leave'; readonly member: number }
  | { readonly type: 'pass'; readonly ms: number }
  | { readonly type: 'standbys'; readonly count: number }
  | { readonly type: 'reload' };

const member = fc.nat(MEMBERS - 1);
const steps: fc.Arbitrary<Step[]> = fc.array(
  fc.oneof(
    {
      weight: 12,
      arbitrary: fc.record({
        type: fc.constantFrom('join' as const, 'beat' as const, 'beat' as const, 'ping' as const),
        member,
      }),
    },
    { weight: 2, arbitrary: fc.record({ type: fc.constant('leave' as const), member }) },
    {
      weight: 2,
      arbitrary: fc.record({
        type: fc.constant('pass' as const),
        ms: fc.integer({ min: 1, max: 20_000 }),
      }),
    },
    {
      weight: 1,
      arbitrary: fc.record({ type: fc.constant('standbys' as const), count: fc.nat(2) }),
    },
    { weight: 1, arbitrary: fc.constant({ type: 'reload' as const }) },
  ),
  { maxLength: 40 },
);

test('no task is active twice, and all are somewhere in the end', async () => {
  await fc.assert(
    fc.property(steps, (script) => {
      const trial = new Trial();
      trial.topics.put('in', 3);
      trial.topics.put('log', 3);
      trial.topics.put('other', 2);
      // Two threads in each of two processes.
      const members = Array.from(
        { length: MEMBERS },
        (_, at) =>
          new Member(trial, topology, { memberId: `m${at}`, processId: `p${Math.floor(at / 2)}` }),
      );
      for (const step of script) {
        take(step, trial, members);
        check(trial);
      }
      settle(trial, members);
      const group = trial.groups.streams.describe('g');
      const expected = { ...group, topology: null, members: byId(group.members) };
      for (const keepsTombstones of [true, false]) {
        const compacted = new GroupPartition(trial.options);
        for (const { entry, ...place } of compact(trial.log, keepsTombstones)) {
          compacted.load(entry, place);
        }
        compacted.loaded(trial.now);
        const loaded = compacted.streams.describe('g');
        assert.deepEqual({ ...loaded, topology: null, members: byId(loaded.members) }, expected);
      }
    }),
    { numRuns: 200 },
  );
});

function take(step: Step, trial: Trial, members: readonly Member[]): void {
  switch (step.type) {
    case 'pass':
      trial.pass(step.ms);
      return;
    case 'standbys':
      trial.streams.standbyReplicasOf = () => step.count;
      return;
    case 'reload':
      trial.groups = trial.reload();
      return;
    default: {
      const one = members[step.member];
      if (one === undefined || (one.epoch === 0 && step.type !== 'join')) return;
      const reply = one[step.type]();
      // Fenced, or gone: it lets go of everything and comes in again some time.
      if (reply.errorCode !== 0 || step.type === 'leave') one.epoch = 0;
    }
  }
}

/** Everybody comes until nothing changes any more. */
function settle(trial: Trial, members: readonly Member[]): void {
  for (const one of members) one.join();
  for (let round = 0; round < 12; round++) {
    for (const one of members) {
      if (one.beat().errorCode !== 0) one.join();
    }
    check(trial);
  }
  const described = trial.groups.streams.describe('g');
  assert.equal(described.groupState, 'Stable');
  for (const { assignment, targetAssignment } of described.members) {
    assert.deepEqual(assignment, targetAssignment);
  }
  const active = described.members.flatMap(({ assignment }) => names(assignment.activeTasks));
  assert.deepEqual(active.sort(), ['0_0', '0_1', '0_2', '1_0', '1_1']);
  for (const { memberId, assignment } of described.members) {
    const one = members.find((known) => known.memberId === memberId);
    assert.equal(one?.active, names(assignment.activeTasks).join(' '), 'told and stored alike');
    assert.equal(one?.standby, names(assignment.standbyTasks).join(' '));
  }
}

/** What members may have open, also what they have not given up yet, as the log tells it. */
function check(trial: Trial): void {
  const current = new Map<string, StreamsAssignment>();
  for (const { entry } of trial.log) {
    if (entry.type !== 'current-assignment' || entry.kind !== 'streams') continue;
    if (entry.value === null) current.delete(entry.memberId);
    else current.set(entry.memberId, entry.value);
  }
  const { members } = trial.groups.streams.describe('g');
  const processOf = new Map(members.map(({ memberId, processId }) => [memberId, processId]));
  const active = new Map<string, string>();
  const open = new Map<string, string>();
  for (const [memberId, { assigned, pendingRevocation }] of current) {
    for (const { active: tasks, standby } of [assigned, pendingRevocation]) {
      for (const name of names(listTasks(tasks))) {
        assert.equal(active.get(name), undefined, `${name} is active at two members`);
        active.set(name, memberId);
      }
      for (const name of [...names(listTasks(tasks)), ...names(listTasks(standby))]) {
        const copy = `${name} in ${processOf.get(memberId)}`;
        assert.equal(open.get(copy), undefined, `${copy} twice`);
        open.set(copy, memberId);
      }
    }
  }
}

/** The log as its cleaner leaves it: the last entry of each key, and later not even tombstones. */
function compact(log: readonly LoggedEntry[], keepsTombstones: boolean): LoggedEntry[] {
  const last = new Map<string, LoggedEntry>();
  for (const logged of log) {
    const { type, groupId, ...key } = logged.entry;
    const memberId = 'memberId' in key ? key.memberId : '';
    last.set(JSON.stringify([type, groupId, memberId]), logged);
  }
  const kept = new Set(last.values());
  const left = log.filter((logged) => kept.has(logged));
  return keepsTombstones
    ? left
    : left.filter(({ entry }) => 'value' in entry && entry.value !== null);
}

function byId(members: readonly DescribedStreamsMember[]): DescribedStreamsMember[] {
  return members.toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1));
}

function names(tasks: readonly TaskIds[]): string[] {
  return tasks.flatMap(({ subtopologyId, partitions }) =>
    partitions.map((partition) => `${subtopologyId}_${partition}`),
  );
}
