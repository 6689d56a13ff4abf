/** The output of `kafka-streams-groups.sh`. */
import type { GroupDescription, Task, Tasks } from '@odradek/client';
import type { PlannedOffset } from '@odradek/operations/offsets';
import type { Context } from '../process/context.ts';
import type { StreamsOffset } from './streams-groups-offsets.ts';
import { table } from './table.ts';

const COLUMN_WIDTH = 15;

interface View {
  readonly verbose: boolean;
}

export function membersTable(group: GroupDescription, { verbose }: View): string {
  const { id, assignmentEpoch, topology } = group;
  const rows = group.members.map(({ memberId, memberEpoch, clientId, streams }) => {
    const process = streams?.processId ?? '';
    const current = tasksText(streams?.tasks, '');
    if (!verbose) return [id, memberId, process, clientId, current];
    return [
      id,
      `${assignmentEpoch}`,
      epochAndMember(`${topology?.epoch ?? 0}`, memberId),
      streams?.isClassic === true ? 'classic' : 'streams',
      `${memberEpoch}`,
      process,
      clientId,
      current + tasksText(streams?.targetTasks, 'TARGET-'),
    ];
  });
  if (!verbose) {
    const titles = ['GROUP', 'MEMBER', 'PROCESS', 'CLIENT-ID', 'ASSIGNMENTS'];
    return table([COLUMN_WIDTH, COLUMN_WIDTH, COLUMN_WIDTH, COLUMN_WIDTH], [titles, ...rows]);
  }
  const titles = [
    ...['GROUP', 'TARGET-ASSIGNMENT-EPOCH', epochAndMember('TOPOLOGY-EPOCH', 'MEMBER')],
    ...['MEMBER-PROTOCOL', 'MEMBER-EPOCH', 'PROCESS', 'CLIENT-ID', 'ASSIGNMENTS'],
  ];
  const widths = [COLUMN_WIDTH, 25, 2 * COLUMN_WIDTH, ...Array<number>(4).fill(COLUMN_WIDTH)];
  return table(widths, [titles, ...rows]);
}

/** Kafka's tool prints no space between these two columns. */
function epochAndMember(epoch: string, member: string): string {
  return epoch.padEnd(COLUMN_WIDTH) + member;
}

/** For example `ACTIVE: 0:[0,2]; STANDBY: 1:[1]; `. */
function tasksText(tasks: Tasks | undefined, prefix: string): string {
  return (['active', 'standby', 'warmup'] as const)
    .map((role) => [role, Map.groupBy(tasks?.[role] ?? [], (task) => task.subtopologyId)] as const)
    .filter(([, bySubtopology]) => bySubtopology.size > 0)
    .map(([role, bySubtopology]) => {
      const parts = Array.from(bySubtopology, ([id, each]) => `${id}:[${partitionsText(each)}]; `);
      return `${prefix}${role.toUpperCase()}: ${parts.join('')}`;
    })
    .join('');
}

function partitionsText(tasks: readonly Task[]): string {
  return tasks.map(({ partition }) => partition).join(',');
}

export function printState(group: GroupDescription, { verbose }: View, context: Context): void {
  const { id, assignor, state } = group;
  if (state === 'Dead') context.print(`\nError: Streams group '${id}' does not exist.`);
  if (state === 'Empty') context.print(`\nError: Streams group '${id}' has no active members.`);
  const { id: node, host, port } = group.coordinator;
  const titles = [
    ...['GROUP', 'COORDINATOR (ID)', 'ASSIGNOR', 'STATE'],
    ...(verbose ? ['GROUP-EPOCH', 'TARGET-ASSIGNMENT-EPOCH'] : []),
  ];
  const epochs = verbose ? [`${group.groupEpoch}`, `${group.assignmentEpoch}`] : [];
  const coordinator = `${host}:${port} (${node})`;
  const cells = [id, coordinator, assignor, state, ...epochs, `${group.members.length}`];
  const widths = [COLUMN_WIDTH, 25, COLUMN_WIDTH, 25, ...(verbose ? [COLUMN_WIDTH, 25] : [])];
  context.print(table(widths, [[...titles, '#MEMBERS'], cells]));
}

export function offsetsTable(
  groupId: string,
  offsets: readonly StreamsOffset[],
  { verbose }: View,
): string {
  const shown = (value: number | undefined): string => (value === undefined ? '-' : `${value}`);
  const sorted = offsets.toSorted((a, b) =>
    a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1,
  );
  const rows = sorted.map(({ topic, partition, committed, leaderEpoch, end, lag }) => [
    ...[groupId, topic, `${partition}`],
    ...(verbose ? [shown(committed), shown(leaderEpoch), `${end}`] : []),
    `${lag}`,
  ]);
  const titles = [
    ...['GROUP', 'TOPIC', 'PARTITION'],
    ...(verbose ? ['CURRENT-OFFSET', 'LEADER-EPOCH', 'LOG-END-OFFSET'] : []),
    'OFFSET-LAG',
  ];
  const more = verbose ? Array<number>(4).fill(COLUMN_WIDTH) : [];
  return table([COLUMN_WIDTH, COLUMN_WIDTH, 10, ...more], [titles, ...rows]);
}

export function planTable(plans: ReadonlyMap<string, readonly PlannedOffset[]>): string {
  if (plans.size === 0) return '';
  const rows = [...plans].flatMap(([group, offsets]) =>
    offsets.map(({ topic, partition, offset }) => [group, topic, `${partition}`, `${offset}`]),
  );
  const titles = ['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET'];
  return `\n${table([30, 30, 10, COLUMN_WIDTH], [titles, ...rows])}`;
}
