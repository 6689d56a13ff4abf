/** Parses schemas together with those that they refer to, and caches the results. */
import { hash } from 'node:crypto';
import { loadFormat, type ParsedSchema, SchemaError, schemaTypes } from '@odradek/schemas';
import { LRUCache } from 'lru-cache';
import { errors } from '../model/errors.ts';
import { LATEST, type Reference, type Schema, type SchemaVersion } from '../model/schema.ts';
import { relativeTo } from '../model/subjects.ts';
import type { RegistryState } from '../store/state.ts';

const CACHED_MAX = 2000;
/** In characters of text. A parsed schema takes some ten times as many bytes. */
const CACHED_SIZE_MAX = 8_000_000;
const REFERENCES_MAX = 1000;

export class SchemaParser {
  readonly #state: RegistryState;
  readonly #cache = new LRUCache<string, ParsedSchema>({
    max: CACHED_MAX,
    maxSize: CACHED_SIZE_MAX,
  });

  constructor(state: RegistryState) {
    this.#state = state;
  }

  /** `isNew` asks for the stricter checks of a schema that is being registered. Throws 42201. */
  async parse(
    schema: Schema & { readonly subject: string },
    { isNew = false } = {},
  ): Promise<ParsedSchema> {
    const type = schemaTypes.find((each) => each === schema.schemaType);
    if (type === undefined) {
      throw errors.invalidSchema(
        `the schemaType '${schema.schemaType}' is none of ${schemaTypes.join(', ')}`,
      );
    }
    if (schema.schema.trim() === '') throw errors.invalidSchema('the field "schema" is empty');
    const references = this.#dependenciesOf(schema);
    const source = `${type} ${isNew} ${JSON.stringify([...references])} ${schema.schema}`;
    const key = hash('sha256', source);
    const cached = this.#cache.get(key);
    if (cached !== undefined) return cached;
    const format = await loadFormat(type);
    const parsed = asInvalidSchema(() => format.parse(schema.schema, { references, isNew }));
    this.#cache.set(key, parsed, { size: source.length });
    return parsed;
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
  #dependenciesOf(root: Schema & { readonly subject: string }): ReadonlyMap<string, string> {
    const texts = new Map<string, string>();
    const seen = new Set<string>();
    let size = 0;
    const visit = ({ subject, references = [] }: typeof root): void => {
      for (const reference of references) {
        if (seen.has(reference.name)) continue;
        seen.add(reference.name);
        const target = this.target(subject, reference);
        size += target.schema.length;
        if (seen.size > REFERENCES_MAX || size > CACHED_SIZE_MAX) {
          throw errors.invalidSchema(
            `it refers to more than ${REFERENCES_MAX} schemas or ${CACHED_SIZE_MAX} characters`,
          );
        }
        visit(target);
        texts.set(reference.name, target.schema);
      }
    };
    visit(root);
    return texts;
  }
}

/** Turns the errors of the formats into those of the API. */
export function asInvalidSchema<Result>(task: () => Result): Result {
  try {
    return task();
  } catch (error) {
    throw error instanceof SchemaError ? errors.invalidSchema(error.message) : error;
  }
}
