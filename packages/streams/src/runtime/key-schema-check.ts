/**
 * Warns of keys that name their schema differently, in joined topics or in an input with state. The id is a part of a key's bytes, so
 * equal keys are then in different partitions. It checks the first record of each block, and once both ends of each topic,
 * since the id may have changed while the application was stopped.
 */
import type { RecordBlock } from '@odradek/client/any-world';
import { isPreparable } from '../records/preparable.ts';
import type { InstanceParts } from './parts.ts';
import { schemaIdOf } from './versions/key-samples.ts';

const ID_HEADER = '__key_schema_id';
const IN_HEADER = 'an id in a header';

interface Joined {
  first?: { readonly topic: string; readonly form: string };
  hasWarned?: boolean;
  readonly problem: string;
}

export class KeySchemaCheck {
  readonly #parts: InstanceParts;
  readonly #byTopic = new Map<string, Joined>();
  readonly #sampled = new Set<string>();

  constructor(parts: InstanceParts) {
    this.#parts = parts;
    const { topology, subtopologies, settings } = parts;
    const withSchemas = new Set(
      topology.nodes
        .values()
        .flatMap((node) => (node.type === 'source' && isPreparable(node.key) ? node.topics : []))
        .flatMap((topic) => [topic, `${settings.applicationId}-${topic}`]),
    );
    for (const { stores, told } of subtopologies) {
      const problem =
        'the keys of an input name different schemas, so equal keys may be in different partitions, each with state of its own';
      for (const topic of told.sourceTopics)
        if (stores.length > 0 && withSchemas.has(topic)) this.#byTopic.set(topic, { problem });
    }
    for (const group of subtopologies.flatMap(({ told }) => told.copartitioned)) {
      const joined: Joined = {
        problem: 'the keys of a join name different schemas, so it misses matches',
      };
      for (const topic of group) if (withSchemas.has(topic)) this.#byTopic.set(topic, joined);
    }
  }

  check(block: RecordBlock): void {
    const { topic } = block;
    const joined = this.#byTopic.get(topic);
    if (joined === undefined || joined.hasWarned) return;
    const form = formOf(block);
    if (form === undefined) return;
    this.#compare(joined, topic, form);
    if (this.#sampled.has(topic) || form === IN_HEADER) return;
    this.#sampled.add(topic);
    this.#parts.deployment.readKeyIdsAtEnds(topic).then(
      (ids) => {
        for (const id of ids) this.#compare(joined, topic, `id ${id}`);
      },
      (error: unknown) => {
        if (this.#parts.signal.aborted) return;
        this.#parts.world.report.warn('cannot compare the schemas of old and new keys', {
          topic,
          error: String(error),
          todo: 'restart the instance to compare them again',
        });
      },
    );
  }

  #compare(joined: Joined, topic: string, form: string): void {
    joined.first ??= { topic, form };
    if (joined.hasWarned || joined.first.form === form) return;
    joined.hasWarned = true;
    this.#parts.world.report.warn(joined.problem, {
      keys: `${joined.first.form} in ${joined.first.topic}, ${form} in ${topic}`,
      todo: 'write all keys with one schema and its id as a prefix, to a new topic if one has both; inputs of a join with one id each can be repartitioned instead',
    });
  }
}

function formOf(block: RecordBlock): string | undefined {
  const record = block.cursor().next();
  if (record?.headers.some(({ key }) => key === ID_HEADER)) return IN_HEADER;
  const id = record?.key ? schemaIdOf(record.key) : undefined;
  return id === undefined ? undefined : `id ${id}`;
}
