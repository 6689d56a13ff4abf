/** Parses schemas together with those that they refer to, and caches the results. */
import { isDeepStrictEqual } from 'node:util';
import {
  type FoundReference,
  referenceKey,
  referenceTexts,
  SchemaError,
  type SchemaType,
  schemaTypes,
} from '@odradek/schemas';
import { LRUCache } from 'lru-cache';
import { errors } from '../model/errors.ts';
import { LATEST, type Reference, type Schema, type SchemaVersion } from '../model/schema.ts';
import { relativeTo } from '../model/subjects.ts';
import type { RegistryState } from '../store/state.ts';
import { type PayloadChecks, SchemaWork } from '../work/schema-work.ts';
import {
  type Argument,
  type OneOrTwo,
  type Result,
  type Source,
  sizeOf,
  type TaskName,
} from '../work/tasks.ts';

const CACHED_MAX = 2000;
/** In characters of text. A small schema is kept parsed, and takes some ten times as many bytes. */
const CACHED_SIZE_MAX = 16_000_000;
/** Of one text, with other references or checks. */
const VARIANTS_MAX = 64;
const REFERENCES_SIZE_MAX = 8_000_000;
const REFERENCES_MAX = 1000;

/** A valid schema. What was parsed may be in another thread, so the parser does all further work. */
export interface KnownSchema {
  /** The canonical text. */
  readonly text: string;
  readonly source: Source;
}

export class SchemaParser {
  readonly #state: RegistryState;
  /** By the text alone, since a longer key would copy it at each look-up. */
  readonly #cache = new LRUCache<string, readonly KnownSchema[]>({
    max: CACHED_MAX,
    maxSize: CACHED_SIZE_MAX,
    sizeCalculation: (variants) => variants.reduce((sum, { source }) => sum + sizeOf(source), 0),
  });

  readonly #work: SchemaWork;
  #nextKey = 0;

  constructor(state: RegistryState, work = new SchemaWork({ yields: false })) {
    this.#work = work;
    this.#state = state;
  }

  /** `isNew` asks for the stricter checks of a schema that is being registered. Throws 42201. */
  async parse(
    schema: Schema & { readonly subject: string },
    { isNew = false } = {},
  ): Promise<KnownSchema> {
    const type = schemaTypes.find((each) => each === schema.schemaType);
    if (type === undefined) {
      throw errors.invalidSchema(
        `the schemaType '${schema.schemaType}' is none of ${schemaTypes.join(', ')}`,
      );
    }
    if (schema.schema.trim() === '') throw errors.invalidSchema('the field "schema" is empty');
    const references = this.#dependenciesOf(type, schema);
    const source = { key: this.#nextKey++, type, text: schema.schema, references, isNew };
    const cached = this.#cache.get(source.text)?.find((each) => isSameVariant(each.source, source));
    if (cached !== undefined) return cached;
    const text = await this.run('describe', [{ source }], undefined);
    // An equal copy would double the memory, and be compared character by character.
    const known = { text: text === source.text ? source.text : text, source };
    const others = this.#cache.get(source.text) ?? [];
    this.#cache.set(source.text, [known, ...others].slice(0, VARIANTS_MAX));
    return known;
  }

  /** Throws 42201. */
  async run<Name extends TaskName>(
    name: Name,
    [first, second]: OneOrTwo<Pick<KnownSchema, 'source'>>,
    argument: Argument<Name>,
  ): Promise<Result<Name>> {
    try {
      return await this.#work.run(
        name,
        second ? [first.source, second.source] : [first.source],
        argument,
      );
    } catch (error) {
      throw error instanceof SchemaError ? errors.invalidSchema(error.message) : error;
    }
  }

  payloadChecks({ source }: KnownSchema): Promise<PayloadChecks> {
    return this.#work.payloadChecks(source);
  }

  /** The version that a reference of `subject` names. Throws 42201. */
  target(subject: string, reference: Reference): SchemaVersion {
    const { name, version } = reference;
    const found = this.#state
      .versionsOf(relativeTo(subject, reference.subject))
      .findLast((each) => (version === LATEST ? !each.deleted : each.version === version));
    if (found !== undefined) return found;
    throw errors.invalidSchema(
      `the reference '${name}' names version ${version} of '${reference.subject}', which does ` +
        'not exist. Register it first.',
    );
  }

  /** Texts by the names of references, each after those that it depends on. */
  #dependenciesOf(
    type: SchemaType,
    root: Schema & { readonly subject: string },
  ): ReadonlyMap<string, string> {
    const found: FoundReference[] = [];
    const seen = new Set<string>();
    let size = 0;
    const visit = ({ subject, references = [] }: typeof root, via: readonly string[]): void => {
      for (const reference of references) {
        const key = referenceKey(type, reference.name, relativeTo(subject, reference.subject));
        if (seen.has(key)) continue;
        seen.add(key);
        const target = this.target(subject, reference);
        size += target.schema.length;
        if (seen.size > REFERENCES_MAX || size > REFERENCES_SIZE_MAX) {
          throw errors.invalidSchema(
            `it refers to more than ${REFERENCES_MAX} schemas or ${REFERENCES_SIZE_MAX} characters`,
          );
        }
        visit(target, [...via, reference.name]);
        found.push({ name: reference.name, via, text: target.schema });
      }
    };
    visit(root, []);
    return referenceTexts(found);
  }
}

function isSameVariant(one: Source, other: Source): boolean {
  if (one.type !== other.type || one.isNew !== other.isNew) return false;
  return isDeepStrictEqual([...one.references], [...other.references]);
}
