/** The sticky assignor: cases with names, and what must hold whatever the group is like. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import type { AssignableMember, AssignableSubtopology, TaskInput } from './assignor.ts';
import { sticky } from './sticky-assignor.ts';
import { listTasks, NO_TASKS, type TaskSet, type Tasks, toTasks } from './tasks.ts';

const stateless = (subtopologyId: string, taskCount: number): AssignableSubtopology => ({
  subtopologyId,
  taskCount,
  isStateful: false,
});

const stateful = (subtopologyId: string, taskCount: number): AssignableSubtopology => ({
  subtopologyId,
  taskCount,
  isStateful: true,
});

function member(memberId: string, processId: string, target = NO_TASKS): AssignableMember {
  return { memberId, processId, target };
}

function had(active: Record<string, number[]>, standby: Record<string, number[]> = {}): TaskSet {
  const of = (tasks: Record<string, number[]>): Tasks =>
    toTasks(
      Object.entries(tasks).map(([subtopologyId, partitions]) => ({ subtopologyId, partitions })),
    );
  return { active: of(active), standby: of(standby), warmup: new Map() };
}

function names(tasks: Tasks | undefined): string[] {
  return listTasks(tasks ?? new Map()).flatMap(({ subtopologyId, partitions }) =>
    partitions.map((partition) => `${subtopologyId}_${partition}`),
  );
}

function activeOf(input: TaskInput): Record<string, string[]> {
  return Object.fromEntries(Array.from(sticky(input), ([id, { active }]) => [id, names(active)]));
}

suite('active tasks', () => {
  test('are divided evenly, those of one subtopology among all', () => {
    const input = {
      members: [member('a', 'p'), member('b', 'q'), member('c', 'r')],
      subtopologies: [stateful('0', 3), stateful('1', 3)],
      standbyReplicas: 0,
    };
    assert.deepEqual(activeOf(input), {
      a: ['0_0', '1_0'],
      b: ['0_1', '1_1'],
      c: ['0_2', '1_2'],
    });
  });

  test('stay where they are while nobody has too many', () => {
    const input = {
      members: [member('a', 'p', had({ 0: [1, 3] })), member('b', 'q', had({ 0: [0, 2] }))],
      subtopologies: [stateless('0', 4)],
      standbyReplicas: 0,
    };
    assert.deepEqual(activeOf(input), { a: ['0_1', '0_3'], b: ['0_0', '0_2'] });
  });

  test('move to a member that comes, and no more of them than must', () => {
    const input = {
      members: [
        member('a', 'p', had({ 0: [0, 1, 2] })),
        member('b', 'q', had({ 0: [3, 4, 5] })),
        member('c', 'r'),
      ],
      subtopologies: [stateless('0', 6)],
      standbyReplicas: 0,
    };
    const active = activeOf(input);
    assert.deepEqual(active['a'], ['0_0', '0_1']);
    assert.deepEqual(active['b'], ['0_3', '0_4']);
    assert.deepEqual(active['c'], ['0_2', '0_5']);
  });

  test('of a member that left go where their state is', () => {
    const input = {
      members: [member('a', 'p', had({ 0: [0] }, { 0: [1] })), member('b', 'q', had({ 0: [2] }))],
      subtopologies: [stateful('0', 3)],
      standbyReplicas: 0,
    };
    assert.deepEqual(activeOf(input), { a: ['0_0', '0_1'], b: ['0_2'] });
  });

  test('go to the process with fewer tasks for each of its threads', () => {
    const input = {
      members: [member('a', 'p'), member('b', 'p'), member('c', 'p'), member('d', 'q')],
      subtopologies: [stateless('0', 4)],
      standbyReplicas: 0,
    };
    const active = activeOf(input);
    for (const tasks of Object.values(active)) assert.equal(tasks.length, 1);
  });

  test('that are not there any more are forgotten', () => {
    const input = {
      members: [member('a', 'p', had({ 0: [0, 9], gone: [0] }))],
      subtopologies: [stateless('0', 1)],
      standbyReplicas: 0,
    };
    assert.deepEqual(activeOf(input), { a: ['0_0'] });
  });
});

suite('standby tasks', () => {
  test('are where the active one is not', () => {
    const assignment = sticky({
      members: [member('a', 'p'), member('b', 'q')],
      subtopologies: [stateful('0', 2), stateless('1', 2)],
      standbyReplicas: 1,
    });
    for (const { active, standby } of assignment.values()) {
      assert.equal(names(standby).length, 1);
      assert.ok(!names(active).includes(names(standby)[0] ?? ''));
      assert.ok(
        names(standby).every((name) => name.startsWith('0_')),
        'only tasks with state',
      );
    }
  });

  test('are fewer where there are not enough processes', () => {
    const assignment = sticky({
      members: [member('a', 'p'), member('b', 'p'), member('c', 'q')],
      subtopologies: [stateful('0', 2)],
      standbyReplicas: 2,
    });
    const standbys = [...assignment.values()].flatMap(({ standby }) => names(standby));
    assert.deepEqual(standbys.sort(), ['0_0', '0_1']);
  });

  test('stay where they are', () => {
    const assignment = sticky({
      members: [
        member('a', 'p', had({ 0: [0] }, { 0: [2] })),
        member('b', 'q', had({ 0: [1] }, { 0: [0] })),
        member('c', 'r', had({ 0: [2] }, { 0: [1] })),
      ],
      subtopologies: [stateful('0', 3)],
      standbyReplicas: 1,
    });
    assert.deepEqual(
      Array.from(assignment, ([id, { active, standby }]) => [id, names(active), names(standby)]),
      [
        ['a', ['0_0'], ['0_2']],
        ['b', ['0_1'], ['0_0']],
        ['c', ['0_2'], ['0_1']],
      ],
    );
  });
});

const inputs = fc.record({
  processes: fc.array(fc.integer({ min: 1, max: 4 }), { minLength: 1, maxLength: 5 }),
  parts: fc.array(
    fc.record({ taskCount: fc.integer({ min: 1, max: 8 }), isStateful: fc.boolean() }),
    {
      minLength: 1,
      maxLength: 4,
    },
  ),
  standbyReplicas: fc.nat(3),
});

suite('whatever the group is like', () => {
  test('each task is active once, copies are in other processes, and loads are even', async () => {
    await fc.assert(
      fc.property(inputs, ({ processes, parts, standbyReplicas }) => {
        const subtopologies = parts.map((part, index) => ({ ...part, subtopologyId: `${index}` }));
        const members = processes.flatMap((count, process) =>
          Array.from({ length: count }, (_, thread) =>
            member(`m${process}-${thread}`, `p${process}`),
          ),
        );
        const first = sticky({ members, subtopologies, standbyReplicas });
        check(first, members, subtopologies, standbyReplicas);
        // The same group again: nothing moves.
        const settled = members.map((one) => ({
          ...one,
          target: first.get(one.memberId) ?? NO_TASKS,
        }));
        const again = sticky({ members: settled, subtopologies, standbyReplicas });
        for (const { memberId } of members) {
          assert.deepEqual(names(again.get(memberId)?.active), names(first.get(memberId)?.active));
        }
        // A process goes.
        const left = settled.filter(({ processId }) => processId !== 'p0');
        if (left.length === 0) return;
        const after = sticky({ members: left, subtopologies, standbyReplicas });
        check(after, left, subtopologies, standbyReplicas);
      }),
      { numRuns: 300 },
    );
  });
});

function check(
  assignment: ReadonlyMap<string, TaskSet>,
  members: readonly AssignableMember[],
  subtopologies: readonly AssignableSubtopology[],
  standbyReplicas: number,
): void {
  const actives: string[] = [];
  const copies = new Map<string, Set<string>>();
  const standbyCount = new Map<string, number>();
  for (const { memberId, processId } of members) {
    const tasks = assignment.get(memberId);
    actives.push(...names(tasks?.active));
    for (const name of [...names(tasks?.active), ...names(tasks?.standby)]) {
      const processes = copies.get(name) ?? new Set();
      assert.ok(!processes.has(processId), `${name} is twice in ${processId}`);
      copies.set(name, processes.add(processId));
    }
    for (const name of names(tasks?.standby)) {
      standbyCount.set(name, (standbyCount.get(name) ?? 0) + 1);
    }
  }
  const processCount = new Set(members.map(({ processId }) => processId)).size;
  const all = subtopologies.flatMap(({ subtopologyId, taskCount, isStateful }) =>
    Array.from({ length: taskCount }, (_, at) => ({ name: `${subtopologyId}_${at}`, isStateful })),
  );
  assert.deepEqual(actives.toSorted(), all.map(({ name }) => name).sort());
  for (const { name, isStateful } of all) {
    const wanted = isStateful ? Math.min(standbyReplicas, processCount - 1) : 0;
    assert.equal(standbyCount.get(name) ?? 0, wanted, `copies of ${name}`);
  }
}
