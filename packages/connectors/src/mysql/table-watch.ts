/** Finds in the DDL of the binary log what changes copies of captured tables without row events. */
import type { Review } from '../capture/change-log.ts';
import type { Finding } from '../capture/findings.ts';
import type { Probe } from './grants.ts';
import type { Statement } from './statements.ts';

/** The summary is stored as an offset, which has to fit into a record. */
const VACANT_MAX = 1000;

function entriesOf(summary: string | undefined): readonly (string | Probe)[] {
  return JSON.parse(summary ?? '[]');
}

export function deniedIn(summary: string | undefined): readonly Probe[] {
  return entriesOf(summary).filter((each) => typeof each !== 'string');
}

export class TableWatch {
  #findings: Finding[] = [];
  /** The qualified names that have lost their table or column. The first review loads them. */
  #vacant: Set<string> | undefined;
  isDue = false;

  /** The summary also keeps the tables that the user may not read. */
  review(stored: string | undefined, denied: readonly Probe[]): Review {
    const all = this.#vacant
      ? [...this.#vacant]
      : entriesOf(stored).filter((each) => typeof each === 'string');
    const names = all.slice(-VACANT_MAX);
    const entries = [...names, ...denied.slice(0, VACANT_MAX)];
    this.#vacant = new Set(names);
    this.isDue = false;
    return {
      findings: this.#findings.splice(0),
      summary: entries.length === 0 ? undefined : JSON.stringify(entries),
    };
  }

  noteDropped(table: string): void {
    this.#vacate(table);
    this.#add({ table, cause: `${table} was dropped`, surplus: 'some' });
  }

  /** Returns whether an empty table has taken the place of another. */
  noteCreated(table: string): boolean {
    if (!this.#occupy(table)) return false;
    this.#add({ table, cause: `${table} was created again`, surplus: 'some' });
    return true;
  }

  /** A name that is not captured is undefined. */
  noteRenamed(from: string | undefined, table: string | undefined): void {
    if (from !== undefined) this.#vacate(from);
    if (table === undefined) return;
    const surplus = this.#occupy(table) ? 'some' : undefined;
    this.#add({
      table,
      cause: `a table was renamed to ${table}`,
      missing: { isRenamed: true },
      surplus,
    });
  }

  /** A truncate event removes the rows that the earlier findings are about. */
  noteEmptied(table: string): void {
    this.#findings = this.#findings.filter((each) => each.table !== table);
  }

  noteColumns(table: string, { columns }: Statement): void {
    if (columns === undefined) return;
    for (const name of columns.dropped) this.#vacate(`${table}.${name}`);
    const again = columns.added.filter((name) => this.#occupy(`${table}.${name}`));
    const changed = [...columns.renamed, ...again];
    if (changed.length === 0) return;
    const cause = `the column ${changed.join(', ')} of ${table} was renamed, or dropped and added again`;
    this.#add({ table, cause, missing: { newColumns: changed }, isOfColumns: true });
  }

  #add(finding: Finding): void {
    this.#findings.push(finding);
    this.isDue = true;
  }

  #vacate(name: string): void {
    this.#vacant?.add(name);
    this.isDue = true;
  }

  #occupy(name: string): boolean {
    return this.#vacant?.delete(name) === true;
  }
}
