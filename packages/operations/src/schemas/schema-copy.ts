/**
 * Copies the schemas of another registry with their ids and versions, since copied records name those ids.
 * It only adds: an id or a version that means something else here is a problem, and nothing is deleted.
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

export class SchemaCopy {
  readonly #parts: CopyParts;
  /** The id and version of the last schema of each subject that is complete here. */
  readonly #complete = new Map<string, string>();
  #runs = 0;

  constructor(parts: CopyParts) {
    this.#parts = parts;
  }

  /** Returns the problems with single subjects. Rejects if a registry does not answer. */
  async run(): Promise<string[]> {
    if (this.#runs++ % RUNS_PER_VISIT === 0) this.#complete.clear();
    const problems: string[] = [];
    for (const [subject, last] of await this.#lastVersions()) {
      if (!this.#parts.isWanted(subject) || (last !== '' && this.#complete.get(subject) === last))
        continue;
      try {
        await this.#copySubject(subject);
        this.#complete.set(subject, last);
      } catch (error) {
        if (!(error instanceof RegistryError) || error.isRetriable) throw error;
        problems.push(`schemas: ${subject} cannot be copied: ${error.message}`);
      }
    }
    return problems;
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
      for (const { subject, id, version } of page) last.set(subject, `${id} ${version}`);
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
    const [own] = await target
      .version(subject, version, { deleted: true })
      .then((found) => [found], orEmpty);
    if (own?.id === theirs.id && own.schema === theirs.schema) return false;
    const context = /^:\.[^:]*:/.exec(subject)?.[0] ?? '';
    for (const reference of theirs.references ?? []) {
      const name = reference.subject.startsWith(':.')
        ? reference.subject
        : context + reference.subject;
      await this.#copyVersion(name, reference.version, begun);
    }
    const { id, schema, schemaType, references, metadata, ruleSet } = theirs;
    await target.request('PUT', `${modePath(subject)}?force=true`, { mode: 'IMPORT' });
    try {
      const body = { id, version, schema, schemaType, references, metadata, ruleSet };
      await target.request('POST', `/subjects/${encodeURIComponent(subject)}/versions`, body);
    } finally {
      await target.request('DELETE', modePath(subject));
    }
    return true;
  }
}

function modePath(subject: string): string {
  return `/mode/${encodeURIComponent(subject)}`;
}

/** For what a registry does not have, or does not offer. */
function orEmpty(error: unknown): [] {
  if (error instanceof RegistryError && [400, 404, 405, 422].includes(error.status)) return [];
  throw error;
}
