/**
 * Copies the schemas of another registry with their ids and versions, since copied records name those ids.
 * It only adds: an id or a version that means something else here is a problem, and nothing is deleted.
 * It keeps this registry's next id ahead of the source's, whose last schemas may be missing after a failover.
 */
import {
  type RegisteredSchema,
  type RegistryClient,
  RegistryError,
} from '@odradek/client/schema-registry';

interface CopyParts {
  readonly source: RegistryClient;
  readonly target: RegistryClient;
  readonly isWanted: (subject: string) => boolean;
}

const PAGE_SIZE = 1000;
/** A changed compatibility level does not show in the list, so all subjects are visited from time to time. */
const RUNS_PER_VISIT = 60;
const ALL_CONTEXTS = ':*:';
/** At least so many ids after the source's highest are left to it. */
const RESERVED_IDS = 1000;
/** It has a schema for a moment. */
const RESERVING_SUBJECT = '_link-reserved-ids';

export class SchemaCopy {
  readonly #parts: CopyParts;
  /** The id and version of the last schema of each subject that is complete here. */
  readonly #complete = new Map<string, string>();
  /** By context, the source's highest known id, and the highest that this registry no longer gives out. */
  readonly #highestIds = new Map([['', 0]]);
  readonly #reservedIds = new Map<string, number>();
  #runs = 0;

  constructor(parts: CopyParts) {
    this.#parts = parts;
  }

  /** Returns the problems with single subjects, unless it `excuses` them. Rejects if a registry does not answer. */
  async run(excuses: (subject: string) => boolean = () => false): Promise<string[]> {
    if (this.#runs++ % RUNS_PER_VISIT === 0) this.#complete.clear();
    const problems: string[] = [];
    for (const [subject, last] of await this.#lastVersions()) {
      if (!this.#parts.isWanted(subject) || subject.endsWith(RESERVING_SUBJECT)) continue;
      if (last !== '' && this.#complete.get(subject) === last) continue;
      try {
        await this.#copySubject(subject);
        this.#complete.set(subject, last);
      } catch (error) {
        if (!(error instanceof RegistryError) || error.isRetriable) throw error;
        if (!excuses(subject))
          problems.push(`schemas: ${subject} cannot be copied: ${error.message}`);
      }
    }
    for (const [context, id] of this.#highestIds) await this.#reserveAfter(context, id);
    return problems;
  }

  /**
   * A registry never gives out an id below one that it has had, even if that schema was deleted. This is done while the
   * link runs, since at a failover a producer might be quicker. A refusal means that the id is taken, or beyond the last.
   */
  async #reserveAfter(context: string, highestId: number): Promise<void> {
    const { target } = this.#parts;
    const id = (Math.ceil(highestId / RESERVED_IDS) + 1) * RESERVED_IDS;
    if (this.#reservedIds.get(context) === id) return;
    const subject = context + RESERVING_SUBJECT;
    const path = `/subjects/${encodeURIComponent(subject)}`;
    const schema = JSON.stringify({ type: 'fixed', name: `Reserved${id}`, size: 1 });
    await this.#import(subject, { id, schema }).catch(orEmpty);
    await target.request('DELETE', path).catch(orEmpty);
    await target.request('DELETE', `${path}?permanent=true`).catch(orEmpty);
    this.#reservedIds.set(context, id);
  }

  #sawId({ subject, id }: Pick<RegisteredSchema, 'subject' | 'id'>): void {
    const context = contextOf(subject);
    this.#highestIds.set(context, Math.max(id, this.#highestIds.get(context) ?? 0));
  }

  /** With empty texts from a registry that cannot list its schemas. */
  async #lastVersions(): Promise<Map<string, string>> {
    const { source } = this.#parts;
    const ofAll = await source.subjects({ prefix: ALL_CONTEXTS, deleted: true }).catch(orEmpty);
    // A registry without contexts takes the prefix literally.
    const subjects = ofAll.length > 0 ? ofAll : await source.subjects({ deleted: true });
    const last = new Map(subjects.map((subject) => [subject, '']));
    const prefix = ofAll.length > 0 ? `&subjectPrefix=${encodeURIComponent(ALL_CONTEXTS)}` : '';
    for (let offset = 0; offset < subjects.length; offset += PAGE_SIZE) {
      const path = `/schemas?latestOnly=true&deleted=true&offset=${offset}&limit=${PAGE_SIZE}${prefix}`;
      const page = await source.request<RegisteredSchema[]>('GET', path).catch(orEmpty);
      for (const { subject, id, version } of page) {
        last.set(subject, `${id} ${version}`);
        // Other contexts are not created here for subjects that are left out.
        if (contextOf(subject) === '' && subject !== RESERVING_SUBJECT)
          this.#sawId({ subject, id });
      }
    }
    return last;
  }

  async #copySubject(subject: string): Promise<void> {
    const { source, target } = this.#parts;
    const live: number[] = await source.versions(subject).catch(orEmpty);
    for (const version of await source.versions(subject, { deleted: true })) {
      const isNew = await this.#copyVersion(subject, version, new Set());
      // Older records may have been written with it.
      if (isNew && !live.includes(version)) await target.delete(subject, { version });
    }
    const [theirs, own] = await Promise.all([source.config(subject), target.config(subject)]);
    const { compatibility } = theirs;
    if (compatibility !== undefined && compatibility !== own.compatibility)
      await target.setConfig(subject, { compatibility });
    // An earlier run may have been cut off.
    const { mode } = await target.request<{ mode: string }>(
      'GET',
      `${modePath(subject)}?defaultToGlobal=true`,
    );
    if (mode === 'IMPORT') await target.request('DELETE', modePath(subject)).catch(orEmpty);
  }

  /** Returns whether it was not here before. */
  async #copyVersion(subject: string, version: number, begun: Set<string>): Promise<boolean> {
    const { source, target } = this.#parts;
    if (begun.has(`${version} ${subject}`)) return false;
    begun.add(`${version} ${subject}`);
    const theirs = await source.version(subject, version, { deleted: true });
    this.#sawId({ subject, id: theirs.id });
    const [own] = await target
      .version(subject, version, { deleted: true })
      .then((found) => [found], orEmpty);
    if (own?.id === theirs.id && own.schema === theirs.schema) return false;
    const context = contextOf(subject);
    for (const reference of theirs.references ?? []) {
      const name = reference.subject.startsWith(':.')
        ? reference.subject
        : context + reference.subject;
      await this.#copyVersion(name, reference.version, begun);
    }
    const { id, schema, schemaType, references, metadata, ruleSet } = theirs;
    await this.#import(subject, { id, version, schema, schemaType, references, metadata, ruleSet });
    return true;
  }

  async #import(subject: string, body: object): Promise<void> {
    const { target } = this.#parts;
    await target.request('PUT', `${modePath(subject)}?force=true`, { mode: 'IMPORT' });
    try {
      await target.request('POST', `/subjects/${encodeURIComponent(subject)}/versions`, body);
    } finally {
      await target.request('DELETE', modePath(subject));
    }
  }
}

/** As the prefix of its subjects. */
function contextOf(subject: string): string {
  return /^:\.[^:]*:/.exec(subject)?.[0] ?? '';
}

function modePath(subject: string): string {
  return `/mode/${encodeURIComponent(subject)}`;
}

/** For what a registry does not have, or does not offer. */
function orEmpty(error: unknown): [] {
  if (error instanceof RegistryError && [400, 404, 405, 422].includes(error.status)) return [];
  throw error;
}
