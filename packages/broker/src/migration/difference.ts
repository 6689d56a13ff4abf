/** Something about a Kafka cluster that would not simply go on with an Odradek node in it. */
export interface Difference {
  /** `stops`: the node would not start, or data or clients would be cut off. */
  readonly effect: 'stops' | 'differs';
  readonly what: string;
  readonly remedy: string;
}

/** The remedy if a cluster cannot be migrated. */
export const MIRROR = 'copy the topics to a new cluster with odradek mirror';
