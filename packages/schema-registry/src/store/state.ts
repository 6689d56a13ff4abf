/** What the entries of `_schemas` add up to, with the indexes that requests need. No I/O. */
import type { Config, Mode } from '../model/config.ts';
import { isSameSchema, type SchemaVersion, type SubjectVersion } from '../model/schema.ts';
import { contextOf, DEFAULT_CONTEXT, isInScope, relativeTo } from '../model/subjects.ts';
import type { Entry, Term } from './entries.ts';

export class RegistryState {
  /** By scope: a subject, or a context. */
  readonly configs = new Map<string, Config>();
  readonly modes = new Map<string, Mode>();
  readonly contexts = new Set<string>([DEFAULT_CONTEXT]);
  /** By context; includes the ids of versions that were removed. */
  readonly highestIds = new Map<string, number>();
  /** The last term for which ids were skipped (`rules/ids.ts`). */
  termOfIds: Term = { number: 0 };
  /** Grows when a version is removed or replaced, which makes cached answers invalid. */
  removalCount = 0;

  readonly #bySubject = new Index();
  readonly #byId = new Index();
  readonly #byGuid = new Index();
  readonly #byReference = new Index();
  /** The versions whose last record lost against an earlier one. */
  readonly #contested = new Map<string, SubjectVersion>();
  #sortedSubjects: readonly string[] | undefined;

  /** Sorted. Like all lookups here, it includes what is soft-deleted. */
  get subjects(): readonly string[] {
    this.#sortedSubjects ??= [...this.#bySubject.keys()].sort();
    return this.#sortedSubjects;
  }

  /** Oldest first. */
  versionsOf(subject: string): readonly SchemaVersion[] {
    return this.#bySubject.get(subject);
  }

  find({ subject, version }: SubjectVersion): SchemaVersion | undefined {
    return this.versionsOf(subject).findLast((each) => each.version === version);
  }

  withId(context: string, id: number): readonly SchemaVersion[] {
    return this.#byId.get(keyOf(context, id));
  }

  withGuid(guid: string): readonly SchemaVersion[] {
    return this.#byGuid.get(guid);
  }

  referrersOf({ subject, version }: SubjectVersion): readonly SchemaVersion[] {
    return this.#byReference.get(keyOf(subject, version));
  }

  /** Compaction would keep the records that lost, so the leader writes these after them. */
  get repairs(): readonly Entry[] {
    return [...this.#contested.values()].map((place) => {
      const version = this.find(place);
      return version === undefined
        ? { type: 'remove version', ...place }
        : { type: 'version', version };
    });
  }

  apply(entry: Entry): void {
    switch (entry.type) {
      case 'version':
        return entry.isNew === true ? this.#putIfAbsent(entry.version) : this.#put(entry.version);
      case 'remove version':
        return this.#remove(entry);
      case 'delete subject':
        for (const each of [...this.versionsOf(entry.subject)]) {
          if (each.version <= entry.version && !each.deleted) this.#put({ ...each, deleted: true });
        }
        return;
      case 'clear':
        for (const each of this.versionsIn(entry.scope)) if (each.deleted) this.#remove(each);
        return;
      case 'config':
        return setOrDelete(this.configs, entry.scope, entry.config);
      case 'mode':
        return setOrDelete(this.modes, entry.scope, entry.mode);
      case 'context':
        if (entry.exists) this.contexts.add(entry.context);
        else if (entry.context !== DEFAULT_CONTEXT) this.contexts.delete(entry.context);
        return;
      case 'highest ids':
        this.termOfIds = entry.term;
        for (const [context, id] of Object.entries(entry.ids)) this.#useId(context, id);
    }
  }

  versionsIn(scope: string): readonly SchemaVersion[] {
    return this.subjects.flatMap((each) => (isInScope(each, scope) ? this.versionsOf(each) : []));
  }

  /** A leader that was replaced may still write. It must not overwrite what the new one has. */
  #putIfAbsent(added: SchemaVersion): void {
    const { subject, version, id } = added;
    const owners = this.withId(contextOf(subject), id);
    const isIdFree = owners.length === 0 || owners.some((owner) => isSameSchema(owner, added));
    if (isIdFree && (this.find(added)?.id ?? id) === id) this.#put(added);
    else this.#contested.set(keyOf(subject, version), { subject, version });
  }

  #put(version: SchemaVersion): void {
    this.#remove(version);
    for (const [index, key] of this.#placesOf(version)) index.add(key, version);
    this.#useId(contextOf(version.subject), version.id);
  }

  #remove(place: SubjectVersion): void {
    this.#sortedSubjects = undefined;
    this.#contested.delete(keyOf(place.subject, place.version));
    const version = this.find(place);
    if (version === undefined) return;
    this.removalCount++;
    for (const [index, key] of this.#placesOf(version)) index.delete(key, version);
  }

  *#placesOf({ subject, id, guid, references = [] }: SchemaVersion): Iterable<[Index, string]> {
    yield [this.#bySubject, subject];
    yield [this.#byId, keyOf(contextOf(subject), id)];
    yield [this.#byGuid, guid];
    for (const target of references) {
      yield [this.#byReference, keyOf(relativeTo(subject, target.subject), target.version)];
    }
  }

  #useId(context: string, id: number): void {
    this.highestIds.set(context, Math.max(id, this.highestIds.get(context) ?? 0));
  }
}

/** Lists of versions by a key, each in the order of version numbers. */
class Index {
  readonly #lists = new Map<string, SchemaVersion[]>();

  keys(): Iterable<string> {
    return this.#lists.keys();
  }

  get(key: string): readonly SchemaVersion[] {
    return this.#lists.get(key) ?? [];
  }

  add(key: string, added: SchemaVersion): void {
    const list = this.#lists.get(key) ?? [];
    list.splice(list.findLastIndex(({ version }) => version <= added.version) + 1, 0, added);
    this.#lists.set(key, list);
  }

  delete(key: string, version: SchemaVersion): void {
    const rest = this.get(key).filter((each) => each !== version);
    setOrDelete(this.#lists, key, rest.length === 0 ? undefined : rest);
  }
}

function keyOf(name: string, number: number): string {
  return `${number} ${name}`;
}

function setOrDelete<Value>(map: Map<string, Value>, key: string, value: Value | undefined): void {
  if (value === undefined) map.delete(key);
  else map.set(key, value);
}
