/** What the system tables and functions of one statement are made from. */
import { crc32 } from 'node:zlib';
import type { Column } from '../../model/types.ts';
import { settings } from '../settings.ts';

export interface CatalogSource {
  readonly user: string;
  readonly timeZone: string;
  tables(): Promise<readonly string[]>;
  /** It samples the topics, so it is asked for as few as possible. */
  columnsOf(tables: readonly string[]): Promise<ReadonlyMap<string, readonly Column[]>>;
}

interface Topic {
  readonly name: string;
  readonly oid: number;
}

export interface TopicColumn extends Column {
  readonly topic: Topic;
  /** From 1. */
  readonly position: number;
}

/** `named`: the statement asks only about the tables that its constants name. */
export type Scope = 'all' | 'named';

export const DATABASE = 'odradek';
export const DATABASE_OID = 5;
export const USER_OID = 10;
export const schemaOids = { pg_catalog: 11, public: 2200, information_schema: 13_000 } as const;
/** PostgreSQL's own objects have lower numbers. */
const TOPIC_OID_MIN = 16_384;
const TOPIC_OID_COUNT = 2 ** 31 - TOPIC_OID_MIN;

export class CatalogContext {
  readonly #source: CatalogSource;
  readonly #texts: readonly string[];
  #topics: Promise<readonly Topic[]> | undefined;

  /** `texts` are the constants of the statement. */
  constructor(source: CatalogSource, texts: readonly string[]) {
    this.#source = source;
    this.#texts = texts;
  }

  get user(): string {
    return this.#source.user;
  }

  /** The time zone, and those that are the same in all sessions. The engine knows no others. */
  get settings(): { name: string; setting: string }[] {
    const fixed = settings.filter(({ initial, allowed = initial }) => allowed === initial);
    return [
      { name: 'TimeZone', setting: this.#source.timeZone },
      ...fixed.map(({ name, initial }) => ({ name, setting: initial })),
    ];
  }

  topics(): Promise<readonly Topic[]> {
    this.#topics ??= this.#source.tables().then(numbered);
    return this.#topics;
  }

  async columns(scope: Scope): Promise<TopicColumn[]> {
    const topics = (await this.topics()).filter(
      (topic) => scope === 'all' || this.#texts.some((text) => refersTo(text, topic)),
    );
    if (topics.length === 0) return [];
    const columns = await this.#source.columnsOf(topics.map(({ name }) => name));
    return topics.flatMap((topic) =>
      (columns.get(topic.name) ?? []).map((column, at) => ({ ...column, topic, position: at + 1 })),
    );
  }
}

/** Clients look up an OID in one statement and use it in the next, so it comes from the name. */
function numbered(names: readonly string[]): Topic[] {
  const taken = new Set<number>();
  return names.toSorted().map((name) => {
    let index = crc32(name) % TOPIC_OID_COUNT;
    while (taken.has(index)) index = (index + 1) % TOPIC_OID_COUNT;
    taken.add(index);
    return { name, oid: TOPIC_OID_MIN + index };
  });
}

/** As an OID, a name with or without quotes and schema, or a pattern of LIKE. It may say yes too often. */
function refersTo(text: string, { name, oid }: Topic): boolean {
  const pattern = text.toLowerCase().replace(/["\\]/g, '');
  const isInPath = pattern.includes('.') && pattern.includes(name.toLowerCase());
  return Number(text) === oid || isInPath || isLike(name.toLowerCase(), pattern);
}

/** Without a regular expression, which many `%` would keep busy for ever. */
function isLike(name: string, pattern: string): boolean {
  let ends = [0];
  for (const character of pattern) {
    const [first] = ends;
    if (first === undefined) return false;
    ends =
      character === '%'
        ? Array.from({ length: name.length - first + 1 }, (_, index) => first + index)
        : ends.filter((end) => character === '_' || name[end] === character).map((end) => end + 1);
  }
  return ends.includes(name.length);
}
