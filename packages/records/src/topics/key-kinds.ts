/** Notices that a topic has several kinds of keys, for a reader that can compare only their fields. */
import type { RegistryClient } from '@odradek/client/schema-registry';
import { kindOfKey } from '../changes/key-identity.ts';
import type { Draft } from '../formats/draft.ts';
import { draftsOf } from '../formats/schema-drafts.ts';
import { versionsOf } from '../scan/writers.ts';

const NAMES_MAX = 100;

export class KeyKinds {
  readonly #registry: RegistryClient | undefined;
  readonly #topic: string;
  readonly #byName = new Map<string, Draft>();
  /** How many names were last compared. One alone needs no comparison. */
  #comparedCount = 1;

  constructor(registry: RegistryClient | undefined, topic: string) {
    this.#registry = registry;
    this.#topic = topic;
  }

  add(writer: Draft): void {
    const name = writer.kind === 'struct' ? (writer.connectName ?? writer.name) : undefined;
    if (name !== undefined && this.#byName.size < NAMES_MAX) this.#byName.set(name, writer);
  }

  /** The names of the keys' schemas, if one was added since the last call and they are of several kinds. */
  async newlyMixed(): Promise<string[] | undefined> {
    if (this.#byName.size <= this.#comparedCount) return undefined;
    const versions = this.#registry ? await versionsOf(this.#registry, `${this.#topic}-key`) : [];
    const drafts = versions.flatMap((version) => draftsOf(version, new Set(this.#byName.keys())));
    this.#comparedCount = this.#byName.size;
    const kinds = new Set(this.#byName.values().map((writer) => kindOfKey(writer, drafts)));
    return kinds.size > 1 ? [...this.#byName.keys()] : undefined;
  }
}
