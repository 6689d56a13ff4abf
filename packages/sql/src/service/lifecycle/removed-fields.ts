/** The warnings for a view that 0.4.0 has planned. Its plan does not know the schemas of its inputs, so its workers notice no change. */

import type { Client } from '@odradek/client';
import { type RegistryClient, RegistryError } from '@odradek/client/schema-registry';
import { foldCase, type Hints, type Shape, valueShape } from '@odradek/records';
import { some } from '@odradek/world/text';
import { planOf, type ViewVersion } from '../../catalog/stored-view.ts';
import type { KnownCause } from '../../model/view-problems.ts';
import type { Plan } from '../../views/plan/plan.ts';
import { relationsIn } from '../../views/plan/relation.ts';
import { usedFieldsOf } from '../../views/plan/used-fields.ts';
import { type Envelopes, envelopesOf } from './envelopes.ts';

type AbsentFields = NonNullable<ViewVersion['absentFields']>;

export type Warning = KnownCause & { readonly message: string };

/** Looks at each topic once. */
export class NewestSchemas {
  readonly #registry: RegistryClient | undefined;
  readonly #client: Client;
  readonly #views: ReadonlyMap<string, unknown>;
  readonly #shapes = new Map<string, Promise<Shape | undefined>>();
  readonly #envelopes = new Map<string, Promise<Envelopes | undefined>>();

  /** The keys of `views` keep their bytes through all versions. */
  constructor(
    registry: RegistryClient | undefined,
    client: Client,
    views: ReadonlyMap<string, unknown>,
  ) {
    this.#views = views;
    this.#client = client;
    this.#registry = registry;
  }

  /** For each input that has schemas. `topics` are those with a subject. */
  async #absentFields(plan: Plan, topics: readonly string[]): Promise<AbsentFields> {
    const used = usedFieldsOf(plan);
    const absent: AbsentFields = [];
    for (const { topic, value } of plan.inputs) {
      const shape = topics.includes(topic)
        ? await this.#shapeOf(topic)
        : (await this.#envelopesOf(plan, topic))?.value;
      if (shape === undefined) continue;
      const own = used.filter(
        (each) => each.topic === topic && !has(shape, each.path, value.hints),
      );
      absent.push({ topic, fields: own.map(({ path }) => path.join('.')) });
    }
    return absent;
  }

  /** A field that was gone when the view was created is read on purpose, for the older records. */
  async warningFor(version: ViewVersion): Promise<Warning | undefined> {
    const [plan, before = []] = [planOf(version), version.absentFields];
    const now =
      plan &&
      (await this.#absentFields(
        plan,
        before.map(({ topic }) => topic),
      ));
    const removed = (now ?? []).flatMap(({ topic, fields }) => {
      const known = before.find((each) => each.topic === topic)?.fields;
      return fields
        .filter((field) => !known?.includes(field))
        .map((field) => `${field} of ${topic}`);
    });
    if (removed.length === 0) return plan && this.#warningAboutKeys(plan);
    return {
      code: 'view.reads-null',
      message: `It uses fields that the newest schemas lack, and gets null for them: ${some(removed)}. Change its query with CREATE OR REPLACE.`,
    };
  }

  async #warningAboutKeys(plan: Plan): Promise<Warning | undefined> {
    const { inputs, relation } = plan;
    if (!relationsIn(relation).some(({ op }) => op === 'latest')) return undefined;
    for (const { topic, key, columns } of inputs) {
      const isByBytes =
        !key.isComparedByValues &&
        !this.#views.has(topic) &&
        columns.some(({ source }) => source === 'key bytes');
      if (!isByBytes) continue;
      const hasVersions = key.hasSchemaIds && (await this.#keyVersionCount(topic)) > 1;
      if (!hasVersions && !(await this.#envelopesOf(plan, topic))?.hasKeyInSeveralForms) continue;
      return {
        code: 'view.keys-by-bytes',
        details: { topic },
        message: `It tells the keys of ${topic} apart by their bytes, and their schema has several versions, so a key may count twice. Run its statement again with OR REPLACE.`,
      };
    }
    return undefined;
  }

  async #keyVersionCount(topic: string): Promise<number> {
    try {
      return (await this.#registry?.versions(`${topic}-key`))?.length ?? 0;
    } catch (error) {
      if (error instanceof RegistryError && error.status === 404) return 0;
      throw error;
    }
  }

  async #envelopesOf({ version }: Plan, topic: string): Promise<Envelopes | undefined> {
    if (version > 1 || this.#registry === undefined || this.#views.has(topic)) return undefined;
    const found = this.#envelopes.get(topic) ?? envelopesOf(this.#client, topic);
    this.#envelopes.set(topic, found);
    return found;
  }

  #shapeOf(topic: string): Promise<Shape | undefined> {
    const shape = this.#shapes.get(topic) ?? this.#load(`${topic}-value`);
    this.#shapes.set(topic, shape);
    return shape;
  }

  async #load(subject: string): Promise<Shape | undefined> {
    const registry = this.#registry;
    try {
      const schema = await registry?.parse(await registry.version(subject), { subject });
      return schema && valueShape({ versions: [schema], samples: [] });
    } catch (error) {
      if (error instanceof RegistryError && error.status === 404) return undefined;
      throw error;
    }
  }
}

/** A field may have other names, both in the schema and in the view's plan. What is no struct says nothing. */
function has({ type, hints }: Shape, [name, ...rest]: readonly string[], planned?: Hints): boolean {
  if (name === undefined || type.kind !== 'struct') return true;
  const hintOf = (all: Hints | undefined, column: string) =>
    all?.find((hint) => foldCase(hint.column) === foldCase(column));
  const own = hintOf(planned, name);
  const wanted = [name, ...(own?.names ?? [])].map(foldCase);
  return type.fields.some((field) => {
    const hint = hintOf(hints, field.name);
    const isNamed = [field.name, ...(hint?.names ?? [])].some((each) =>
      wanted.includes(foldCase(each)),
    );
    return isNamed && has({ type: field.type, hints: hint?.inner }, rest, own?.inner);
  });
}
