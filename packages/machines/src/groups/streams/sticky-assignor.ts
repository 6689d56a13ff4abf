/**
 * The assignor `sticky`: members keep their tasks as long as nobody has too many. Other tasks go
 * where their state already is, or else to the process with the fewest tasks.
 *
 * 1. active    to the member that had it, to one that had its standby, or to the one with the
 * fewest
 * 2. standby   likewise, but never in a process that has the task already
 *
 * The rest is assigned subtopology by subtopology, so that a member gets tasks of the same
 * partitions, whose state is often read together.
 *
 * Tasks are numbers here: their index among all tasks, in the order of subtopologies and
 * partitions.
 * Spec: KIP-1071 (sticky task assignor).
 */
import type { AssignableMember, AssignableSubtopology, TaskInput } from './assignor.ts';
import { LeastLoaded } from './least-loaded.ts';
import { type MemberLoad, ProcessLoad } from './process-load.ts';
import type { TaskSet, Tasks } from './tasks.ts';

export function sticky(input: TaskInput): ReadonlyMap<string, TaskSet> {
  return new StickyAssignment(input).assign();
}

/**
 * The most tasks that a member may have so that all get the same number. It shrinks as members are
 * filled.
 */
class Quota {
  #tasks: number;
  #members: number;
  #perMember = 0;

  constructor(tasks: number, members: number) {
    this.#tasks = tasks;
    this.#members = members;
    this.#divide();
  }

  leavesRoomFor(member: MemberLoad): boolean {
    return member.taskCount < this.#perMember;
  }

  /** Counts a task that the member has got. */
  count(member: MemberLoad): void {
    if (member.taskCount !== this.#perMember) return;
    this.#members--;
    this.#tasks -= member.taskCount;
    this.#divide();
  }

  #divide(): void {
    this.#perMember = this.#members === 0 ? 0 : Math.ceil(this.#tasks / this.#members);
  }
}

interface Task {
  readonly subtopology: number;
  readonly partition: number;
}

class StickyAssignment {
  readonly #subtopologies: readonly AssignableSubtopology[];
  readonly #standbyReplicas: number;
  readonly #tasks: Task[] = [];
  /** The number of each subtopology's first task. */
  readonly #starts = new Map<string, { readonly first: number; readonly count: number }>();
  readonly #members: MemberLoad[];
  readonly #processes = new Map<string, ProcessLoad>();
  readonly #previousActive: (MemberLoad | undefined)[] = [];
  readonly #previousStandbys: (MemberLoad[] | undefined)[] = [];
  readonly #activeQuota: Quota;
  readonly #totalQuota: Quota;

  constructor({ members, subtopologies, standbyReplicas }: TaskInput) {
    this.#subtopologies = subtopologies;
    this.#standbyReplicas = standbyReplicas;
    let total = 0;
    for (const [subtopology, part] of subtopologies.entries()) {
      const { subtopologyId, taskCount: count, isStateful } = part;
      this.#starts.set(subtopologyId, { first: this.#tasks.length, count });
      for (let partition = 0; partition < count; partition++) {
        this.#tasks.push({ subtopology, partition });
      }
      total += isStateful ? count * (1 + standbyReplicas) : count;
    }
    this.#members = members.map((member) => this.#join(member));
    this.#addStored(members);
    this.#activeQuota = new Quota(this.#tasks.length, members.length);
    this.#totalQuota = new Quota(total, members.length);
  }

  assign(): ReadonlyMap<string, TaskSet> {
    if (this.#members.length > 0) {
      this.#assignActive();
      if (this.#standbyReplicas > 0) this.#assignStandby();
    }
    const assignment = new Map<string, TaskSet>();
    for (const { memberId, active, standby } of this.#members) {
      assignment.set(memberId, {
        active: this.#toTasks(active),
        standby: this.#toTasks(standby),
        warmup: new Map(),
      });
    }
    return assignment;
  }

  #join({ memberId, processId, target }: AssignableMember): MemberLoad {
    let process = this.#processes.get(processId);
    if (process === undefined) this.#processes.set(processId, (process = new ProcessLoad()));
    const member = process.join(memberId);
    for (const task of this.#numbersOf(target.active)) this.#previousActive[task] = member;
    for (const task of this.#numbersOf(target.standby)) {
      const known = this.#previousStandbys[task];
      if (known === undefined) this.#previousStandbys[task] = [member];
      else known.push(member);
    }
    return member;
  }

  /** State on a member's disk counts like a standby: after the real ones, and the most recent first. */
  #addStored(members: readonly AssignableMember[]): void {
    const copies = members.flatMap(({ stored = [] }, index) =>
      stored.map((copy) => ({ ...copy, member: this.#members[index] })),
    );
    copies.sort((a, b) => b.offset - a.offset);
    for (const { subtopologyId, partition, member } of copies) {
      const task = this.#numberOf(subtopologyId, partition);
      if (task === undefined || member === undefined || member === this.#previousActive[task])
        continue;
      const known = (this.#previousStandbys[task] ??= []);
      if (!known.includes(member)) known.push(member);
    }
  }

  #assignActive(): void {
    const unmoved = this.#byPartition().filter((task) => {
      const member = this.#previousActive[task];
      return member === undefined || !this.#giveActive(member, task);
    });
    const unassigned = unmoved.filter((task) => {
      const member = leastLoaded(this.#previousStandbys[task] ?? []);
      return member === undefined || !this.#giveActive(member, task);
    });
    unassigned.sort((a, b) => a - b);
    const processes = new LeastLoaded(this.#processes.values(), ({ load }) => load);
    for (const task of unassigned) {
      const process = processes.take();
      if (process === undefined) return;
      const member = process.giveToLeast(task, 'active');
      if (member !== undefined) this.#count(member, 'active');
      processes.put(process);
    }
  }

  #assignStandby(): void {
    const left: { readonly task: number; readonly copies: number }[] = [];
    for (const task of this.#byPartition().toReversed()) {
      if (!this.#isStateful(task)) continue;
      let copies = this.#standbyReplicas;
      while (copies > 0 && this.#giveStandby(task)) copies--;
      if (copies > 0) left.push({ task, copies });
    }
    left.sort((a, b) => b.task - a.task);
    const processes = new LeastLoaded(this.#processes.values(), ({ load }) => load);
    for (const { task, copies } of left) this.#spread(task, copies, processes);
  }

  #giveActive(member: MemberLoad, task: number): boolean {
    if (!this.#activeQuota.leavesRoomFor(member)) return false;
    member.process.give(member, task, 'active');
    this.#count(member, 'active');
    return true;
  }

  /** Gives a standby to a member that had the task before. */
  #giveStandby(task: number): boolean {
    const active = this.#previousActive[task];
    const standbys = this.#previousStandbys[task] ?? [];
    const free = standbys.filter(({ process }) => !process.hasTask(task));
    for (const member of [active, leastLoaded(free)]) {
      if (member === undefined || member.process.hasTask(task)) continue;
      if (!this.#totalQuota.leavesRoomFor(member)) continue;
      member.process.give(member, task, 'standby');
      this.#count(member, 'standby');
      return true;
    }
    return false;
  }

  /**
   * Gives standbys to the processes with the fewest tasks. If no process has room, there are fewer
   * standbys.
   */
  #spread(task: number, copies: number, processes: LeastLoaded<ProcessLoad>): void {
    const passedOver: ProcessLoad[] = [];
    for (let given = 0; given < copies;) {
      const process = processes.take();
      if (process === undefined) break;
      passedOver.push(process);
      if (process.hasTask(task)) continue;
      const member = process.giveToLeast(task, 'standby');
      if (member !== undefined) this.#count(member, 'standby');
      given++;
    }
    for (const process of passedOver) processes.put(process);
  }

  #count(member: MemberLoad, kind: 'active' | 'standby'): void {
    if (kind === 'active') this.#activeQuota.count(member);
    this.#totalQuota.count(member);
  }

  /** All tasks, with those of the same partition together. */
  #byPartition(): number[] {
    const partitionOf = (task: number): number => this.#tasks[task]?.partition ?? 0;
    return Array.from(this.#tasks.keys()).sort((a, b) => partitionOf(a) - partitionOf(b) || a - b);
  }

  #isStateful(task: number): boolean {
    const subtopology = this.#tasks[task]?.subtopology ?? -1;
    return this.#subtopologies[subtopology]?.isStateful ?? false;
  }

  /** The numbers of the tasks that still exist. */
  *#numbersOf(tasks: Tasks): Generator<number> {
    for (const [subtopologyId, partitions] of tasks) {
      for (const partition of partitions) {
        const task = this.#numberOf(subtopologyId, partition);
        if (task !== undefined) yield task;
      }
    }
  }

  #numberOf(subtopologyId: string, partition: number): number | undefined {
    const start = this.#starts.get(subtopologyId);
    const exists = start !== undefined && partition >= 0 && partition < start.count;
    return exists ? start.first + partition : undefined;
  }

  #toTasks(numbers: readonly number[]): Tasks {
    const tasks = new Map<string, Set<number>>();
    for (const number of numbers) {
      const task = this.#tasks[number];
      const part = task === undefined ? undefined : this.#subtopologies[task.subtopology];
      if (task === undefined || part === undefined) continue;
      const known = tasks.get(part.subtopologyId);
      if (known === undefined) tasks.set(part.subtopologyId, new Set([task.partition]));
      else known.add(task.partition);
    }
    return tasks;
  }
}

/** The member with the fewest tasks in the process with the fewest. */
function leastLoaded(members: readonly MemberLoad[]): MemberLoad | undefined {
  let least: MemberLoad | undefined;
  for (const member of members) {
    if (least === undefined) least = member;
    else if (member.process.load < least.process.load && member.taskCount < least.taskCount) {
      least = member;
    }
  }
  return least;
}
