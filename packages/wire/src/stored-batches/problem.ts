/** What a verification finds in the replicas of a partition. */
export interface ReplicaProblem {
  /** One of these is at fault. */
  readonly brokers: readonly number[];
  readonly type: 'not-checked' | 'out-of-range' | 'damaged' | 'lacks-records' | 'differs';
  readonly text: string;
  /** Only if the replicas could be read. */
  readonly difference?: ReplicaDifference;
}

/** Which side is right is not known: a replica may also keep what the others have rightly deleted. */
export interface ReplicaDifference {
  /** The first offset that differs. */
  readonly offset: number;
  /** The one that lacks the record, or else the one in the minority. */
  readonly broker: number;
  readonly others: readonly number[];
}
