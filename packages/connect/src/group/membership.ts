/** Which jobs are this worker's, and who leads. */
import type { ConfigStore } from '../storage/config-store.ts';
import type { JobId } from '../storage/job-id.ts';

export interface Membership {
  readonly owned: ReadonlySet<JobId>;
  readonly generation: number;
  readonly rebalanceCount: number;
  /** Jobs may start when the configurations are read up to here. */
  readonly configOffset: number;
  readonly isLeader: boolean;
  /** Undefined while this worker is not in the group. */
  readonly leaderUrl: string | undefined;
  /** Resolves with the first assignment. `onChange` resolves when revoked jobs have stopped. */
  start(onChange: () => Promise<void>): Promise<void>;
  /** Whether the assignment still holds. False during a rebalance. */
  confirm(): Promise<boolean>;
  /** The URL of a worker that has this connector plugin. Only the leader knows. */
  workerWith?(className: string): string | undefined;
  leave?(): Promise<void>;
}

/** A standalone worker leads itself and runs everything. */
export function alone(configs: ConfigStore, url: string): Membership {
  return {
    get owned() {
      return new Set(configs.jobs);
    },
    generation: 0,
    rebalanceCount: 0,
    configOffset: -1,
    isLeader: true,
    leaderUrl: url,
    start: (onChange) => onChange(),
    confirm: async () => true,
  };
}
