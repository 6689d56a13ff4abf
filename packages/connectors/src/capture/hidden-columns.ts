/**
 * Masks and exclusions go by names, so a column that is renamed would be published. This counts the
 * columns of each table that has hidden ones, and stops when one passes from hidden to shown.
 */
import { hash } from 'node:crypto';
import { ConfigError, type Position } from '@odradek/connect';
import type { CaptureTask, ChangeLog } from './change-log.ts';
import type { TableEvents } from './table-events.ts';

type Counts = readonly [hidden: number, shown: number];

export class HiddenColumns {
  readonly #lists;
  /** Any change of the lists ends a stop. */
  readonly #version: string;
  readonly #counts: Map<string, Counts>;
  readonly #checked = new WeakSet<TableEvents>();
  #state: Position | undefined;

  constructor({ config }: CaptureTask, { hidden }: Position) {
    this.#lists = [
      config['column.exclude.list'] ?? [],
      (config.masks ?? []).map(({ columns }) => columns),
    ].flat();
    const entries = JSON.stringify(this.#lists.map(({ entries }) => entries));
    this.#version = hash('sha256', entries, 'base64url').slice(0, 8);
    const [version, counts]: [string?, [string, Counts][]?] = JSON.parse(String(hidden ?? '[]'));
    this.#counts = new Map(version === this.#version ? counts : []);
  }

  /** For the offset. */
  get state(): Position | undefined {
    if (this.#counts.size === 0) return undefined;
    this.#state ??= { hidden: JSON.stringify([this.#version, [...this.#counts]]) };
    return this.#state;
  }

  /** Takes the tables that have had no change yet from the catalog. */
  async learn(log: ChangeLog): Promise<void> {
    if (this.#lists.length === 0) return;
    const tables = Map.groupBy(await log.columns('logged'), (name) => name.replace(/\.[^.]*$/, ''));
    for (const [table, names] of tables)
      if (!this.#counts.has(table)) this.#note(table, this.#countsOf(names));
  }

  /** For the changes of the log, in their order. */
  follow(events: TableEvents): void {
    if (this.#lists.length === 0 || this.#checked.has(events)) return;
    this.#note(events.table, this.check(events));
    this.#checked.add(events);
  }

  check({ table, columnNames }: TableEvents): Counts {
    const now = this.#countsOf(columnNames.map((name) => `${table}.${name}`));
    const [hidden, shown] = this.#counts.get(table) ?? now;
    if (now[0] >= hidden || now[1] <= shown) return now;
    throw new ConfigError(
      `${table} has lost a masked or excluded column and got another, which may be the same one under a new name: add the new name to its list. Any change of these lists lets the task go on`,
    );
  }

  #countsOf(names: readonly string[]): Counts {
    const hidden = names.filter((name) => this.#lists.some((list) => list(name))).length;
    return [hidden, names.length - hidden];
  }

  #note(table: string, counts: Counts): void {
    if (counts[0] > 0) this.#counts.set(table, counts);
    else this.#counts.delete(table);
    this.#state = undefined;
  }
}
