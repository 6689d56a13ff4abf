/**
 * The input of a task assignor, which answers the new target of each member.
 *
 * Spec: KIP-1071.
 */
import type { TaskOffset } from './requests.ts';
import type { TaskSet } from './tasks.ts';

export interface TaskInput {
  readonly members: readonly AssignableMember[];
  /** In the order of their ids. */
  readonly subtopologies: readonly AssignableSubtopology[];
  /** The number of standbys for each stateful task. */
  readonly standbyReplicas: number;
}

export interface AssignableMember {
  readonly memberId: string;
  /** State is kept per process: within one, tasks move at no cost. */
  readonly processId: string;
  readonly target: TaskSet;
  /** The tasks whose state is on its disk, also from before a restart. */
  readonly stored?: readonly TaskOffset[];
}

export interface AssignableSubtopology {
  readonly subtopologyId: string;
  readonly taskCount: number;
  readonly isStateful: boolean;
}
