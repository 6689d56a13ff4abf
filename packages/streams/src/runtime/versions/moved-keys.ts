/**
 * A new repartition in front of a store must send each key to the partition in which its producer has put it,
 * because the key's state is there. Likewise, a repartition can be removed only if it moved no key. Pure.
 */
import { partitionForKey } from '@odradek/wire/records';
import type { ClusterFacts } from './cluster-facts.ts';
import { schemaIdOf } from './key-samples.ts';
import { inputsOf, type Manifest, type StoreEntry, subtopologyOf } from './manifest.ts';

interface AddedRepartition {
  /** Those that the store has read directly, and that the application still reads. */
  readonly inputs: readonly string[];
  readonly repartitions: readonly string[];
  readonly hasPartitioner: boolean;
  /** The schemas that the repartitions write keys with. */
  readonly keyIds: readonly number[];
}

type Facts = Pick<ClusterFacts, 'lastKeys' | 'sizes' | 'needed'>;

/** With the versions swapped, it finds a repartition that is removed. */
export function addedRepartitionOf(
  store: StoreEntry,
  before: Manifest,
  next: Manifest,
): AddedRepartition | undefined {
  const [old, now] = [subtopologyOf(before, store), subtopologyOf(next, store)];
  if (old === undefined || now === undefined) return undefined;
  const inputs = old.sourceTopics.filter(
    (topic) => !now.sourceTopics.includes(topic) && inputsOf(next).includes(topic),
  );
  const repartitions = now.repartitionSourceTopics
    .map(({ name }) => name)
    .filter((name) => old.repartitionSourceTopics.every((each) => each.name !== name));
  if (inputs.length === 0 || repartitions.length === 0) return undefined;
  return {
    inputs,
    repartitions,
    hasPartitioner: repartitions.some((name) => next.withPartitioner?.includes(name)),
    keyIds: repartitions.flatMap((name) => next.keyIds?.[name] ?? []),
  };
}

/** An input whose last keys are not where Kafka's default hash puts them. */
export function inputWithOtherHash(added: AddedRepartition, facts: Facts): string | undefined {
  return checkedInputs(added, facts).find((input) => {
    // Partitions may have been added to the input since a key was written.
    const counts = [
      facts.sizes.get(input),
      ...added.repartitions.map((each) => facts.needed.get(each)),
    ];
    return facts.lastKeys
      .get(input)
      ?.some(({ key, partition }) =>
        counts.every((count = 1) => partitionForKey(key, count) !== partition),
      );
  });
}

/** An input whose last keys have another schema id than the repartition writes. */
export function inputWithOtherSchema(added: AddedRepartition, facts: Facts): string | undefined {
  return checkedInputs(added, facts).find((input) => {
    const ids = (facts.lastKeys.get(input) ?? []).flatMap(({ key }) => schemaIdOf(key) ?? []);
    return (
      ids.length > 0 && added.keyIds.length > 0 && !added.keyIds.some((id) => ids.includes(id))
    );
  });
}

/** What a partitioner does is unknown, and with one partition no key can move. */
function checkedInputs(added: AddedRepartition, { needed }: Facts): readonly string[] {
  const hasOnePartition = added.repartitions.every((each) => needed.get(each) === 1);
  return added.hasPartitioner || hasOnePartition ? [] : added.inputs;
}
