/**
 * What only streams groups keep: the topology, and the processes that tasks run in. Only the
 * topology is in the log.
 *
 * Spec: KIP-1071.
 */
import type { GroupDetails } from '../modern/group-kind.ts';
import type { ConfiguredTopology } from './configured-topology.ts';
import type { DescribedStreamsMember, EndpointTasks, StreamsHeartbeat } from './requests.ts';
import type { StreamsMember } from './streams-member.ts';
import { TaskProcesses } from './task-processes.ts';
import type { OwnedTaskSet } from './tasks.ts';
import { readersOf, requiredTopics, type StreamsTopology } from './topology.ts';
import type { StreamsGroup, StreamsTopologyEntry } from './types.ts';
import { WaitingInstances } from './waiting-instances.ts';

type ReportedOffsets = Pick<DescribedStreamsMember, 'taskOffsets' | 'taskEndOffsets'>;

export class StreamsDetails implements GroupDetails<'streams'> {
  readonly processes: TaskProcesses = new TaskProcesses();
  /** Grows when the tasks of a member with an endpoint change. */
  endpointEpoch = 0;
  /** The endpoint and partitions of each member, until its tasks change. */
  readonly endpoints: Map<string, EndpointTasks> = new Map();
  /** What each member has last reported of the state on its disk. */
  readonly offsets: Map<string, ReportedOffsets> = new Map();
  /** The member that has asked all members to shut down. */
  shutdownBy: string | undefined = undefined;
  /** The tasks that this coordinator last sent to each member. */
  readonly told: Map<string, OwnedTaskSet> = new Map();
  topology: StreamsTopology | undefined = undefined;
  readonly waiting: WaitingInstances = new WaitingInstances();
  /** What `configured` was computed from. The entry with a new topology may not have been stored. */
  configuredFrom: StreamsTopology | undefined = undefined;
  /** The topics that the topology needs. */
  requiredTopics: ReadonlySet<string> = new Set();
  /** The subtopology that reads each topic. */
  readers: ReadonlyMap<string, string> = new Map();
  #configured: ConfiguredTopology | undefined = undefined;

  add(member: StreamsMember): void {
    this.processes.add(member);
    this.endpoints.delete(member.memberId);
  }

  remove(member: StreamsMember): void {
    this.processes.remove(member);
  }

  forget({ memberId }: StreamsMember, { isEmpty }: StreamsGroup): void {
    this.told.delete(memberId);
    this.offsets.delete(memberId);
    this.endpoints.delete(memberId);
    if (isEmpty) this.shutdownBy = undefined;
  }

  /** A list that is null has not changed. */
  noteOffsets({ memberId, taskOffsets, taskEndOffsets }: StreamsHeartbeat): void {
    if (taskOffsets === null && taskEndOffsets === null) return;
    const before = this.offsets.get(memberId);
    this.offsets.set(memberId, {
      taskOffsets: taskOffsets ?? before?.taskOffsets ?? [],
      taskEndOffsets: taskEndOffsets ?? before?.taskEndOffsets ?? [],
    });
  }

  apply({ value }: StreamsTopologyEntry): void {
    this.topology = value ?? undefined;
    this.requiredTopics = value === null ? new Set() : requiredTopics(value);
    this.readers = value === null ? new Map() : readersOf(value);
  }

  /** The topology for the present topics; undefined until a heartbeat has configured it. */
  get configured(): ConfiguredTopology | undefined {
    return this.#configured;
  }

  set configured(configured: ConfiguredTopology) {
    this.#configured = configured;
    this.endpoints.clear();
  }
}
