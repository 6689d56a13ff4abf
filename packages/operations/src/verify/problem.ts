/** What a verification finds in the replicas of a partition. */
export interface ReplicaProblem {
  /** One of these is at fault. */
  readonly brokers: readonly number[];
  readonly type: 'not-checked' | 'out-of-range' | 'damaged' | 'lacks-records' | 'differs';
  readonly text: string;
}
