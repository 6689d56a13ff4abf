/** What the system tables and functions of one statement are made from. */
import { crc32 } from 'node:zlib';
import type { ConnectionFacts } from '../../model/session.ts';
import type { Column } from '../../model/types.ts';
import type { SettingValues } from '../settings.ts';

export interface CatalogSource {
  readonly user: string;
  readonly timeZone: string;
  readonly connection?: ConnectionFacts | undefined;
  /** The topics of services are among them only if `isNamed` holds. */
  relations(isNamed: (name: string) => boolean): Promise<readonly Relation[]>;
  /** It samples the topics, so it is asked for as few as possible. */
  columnsOf(names: readonly string[]): Promise<ReadonlyMap<string, readonly Column[]>>;
}

export interface Relation {
  readonly name: string;
  readonly kind: 'table' | 'view' | 'materialized view';
  /** The query of a view, and the relations that it reads. */
  readonly definition?: string;
  readonly inputs?: readonly string[];
}

export interface NumberedRelation extends Relation {
  readonly oid: number;
}

export interface RelationColumn extends Column {
  readonly relation: NumberedRelation;
  /** From 1. */
  readonly position: number;
}

/** `named`: the statement asks only about the tables that its constants name. */
export type Scope = 'all' | 'named';

export const DATABASE_OID = 5;
export const USER_OID = 10;
export const schemaOids = { pg_catalog: 11, public: 2200, information_schema: 13_000 } as const;
/** PostgreSQL's own objects have lower numbers. */
const TOPIC_OID_MIN = 16_384;
const TOPIC_OID_COUNT = 2 ** 31 - TOPIC_OID_MIN;

export class CatalogContext {
  readonly #source: CatalogSource;
  readonly #texts: readonly string[];
  readonly #readsClasses: boolean;
  #relations: Promise<readonly NumberedRelation[]> | undefined;

  /** `texts` are the constants of the statement. */
  constructor(
    source: CatalogSource,
    { texts, readsClasses }: { texts: readonly string[]; readsClasses: boolean },
  ) {
    this.#readsClasses = readsClasses;
    this.#source = source;
    this.#texts = texts;
  }

  get user(): string {
    return this.#source.user;
  }

  get processId(): number | undefined {
    return this.#source.connection?.processId;
  }

  get settings(): SettingValues {
    return new Map(this.#source.connection?.settings).set('TimeZone', this.#source.timeZone);
  }

  /**
   * PostgreSQL leaves materialized views out of `information_schema`. That would hide them from
   * tools that ask only there, and those that also read `pg_class` would otherwise get them twice.
   */
  isInInformationSchema({ kind }: Relation): boolean {
    return kind !== 'materialized view' || !this.#readsClasses;
  }

  relations(): Promise<readonly NumberedRelation[]> {
    const isNamed = (name: string): boolean =>
      this.#texts.some((text) => text.includes(name) || Number(text) === firstOidOf(name));
    this.#relations ??= this.#source.relations(isNamed).then(numbered);
    return this.#relations;
  }

  async columns(scope: Scope): Promise<RelationColumn[]> {
    const relations = (await this.relations()).filter(
      (relation) => scope === 'all' || this.#texts.some((text) => refersTo(text, relation)),
    );
    if (relations.length === 0) return [];
    const columns = await this.#source.columnsOf(relations.map(({ name }) => name));
    return relations.flatMap((relation) =>
      (columns.get(relation.name) ?? []).map((column, at) => ({
        ...column,
        relation,
        position: at + 1,
      })),
    );
  }
}

/** Clients look up an OID in one statement and use it in the next, so it comes from the name. */
function firstOidOf(name: string): number {
  return TOPIC_OID_MIN + (crc32(name) % TOPIC_OID_COUNT);
}

function numbered(relations: readonly Relation[]): NumberedRelation[] {
  const taken = new Set<number>();
  return relations
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map((relation) => {
      let oid = firstOidOf(relation.name);
      while (taken.has(oid)) oid++;
      taken.add(oid);
      return { ...relation, oid };
    });
}

/** As an OID, a name with or without quotes and schema, or a pattern of LIKE. It may say yes too often. */
function refersTo(text: string, { name, oid }: NumberedRelation): boolean {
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
