/** What the check of a version knows of the cluster. */
import type { TopicSizes } from '../group/topic-sizes.ts';
import type { PlacedKey } from './key-samples.ts';

export interface ClusterFacts {
  readonly sizes: TopicSizes;
  /** The partition counts that the next version needs. */
  readonly needed: TopicSizes;
  /** The repartition topics that have unprocessed records, or may still get some. */
  readonly undrained: ReadonlySet<string>;
  /** The changelogs that are known to have no records. */
  readonly empty: ReadonlySet<string>;
  /** Of the inputs that get or lose a repartition in front of their stores. */
  readonly lastKeys: ReadonlyMap<string, readonly PlacedKey[]>;
  /** The internal topics that another application has, with its id. */
  readonly owners: ReadonlyMap<string, string>;
  /** By changelog, why the next version cannot read one of its last values. */
  readonly unreadable: ReadonlyMap<string, string>;
  /** By changelog, that the registry does not have the schema of its values under their id. */
  readonly foreignSchemas: ReadonlyMap<string, string>;
  /** By changelog of a table whose history shrinks, how far a record is behind an earlier one, if that is known. */
  readonly backdated: ReadonlyMap<string, number>;
  /** The topics for which the group has offsets. */
  readonly committed: ReadonlySet<string>;
  /** Changes with each of its offsets. Undefined if it has none. */
  readonly progress: string | undefined;
  readonly hasOffsets: boolean;
  readonly hasMembers: boolean;
}
