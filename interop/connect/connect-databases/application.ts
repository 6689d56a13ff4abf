/** A model of an application's schema, which gives valid migrations and writes for PostgreSQL or MySQL. */
import assert from 'node:assert/strict';
import { byGhost, type Tool } from './migration-tools.ts';

export const migrationKinds = [
  ...(['add nullable', 'add with default', 'add required', 'add and backfill'] as const),
  ...(['set not null', 'drop not null', 'rename', 'drop', 'widen', 'widen key'] as const),
  ...(['enum value', 'index', 'foreign key', 'table', 'join table', 'several'] as const),
];
type Kind = (typeof migrationKinds)[number];

/** Statements that are sent together. PostgreSQL makes one transaction of them. */
type Script = readonly string[];

/** By family, the type before and after it is widened, and a value that needs that type. */
const types = {
  int: [
    ['int', (n) => `${n}`],
    ['bigint', (n) => `${5_000_000_000 + n}`],
  ],
  varchar: [
    ['varchar(20)', (n) => `'größe ${n}'`],
    ['varchar(400)', (n) => `'${'long '.repeat(60)}${n}'`],
  ],
  decimal: [
    ['decimal(9, 2)', (n) => `${n}.25`],
    ['decimal(18, 4)', (n) => `${1e10 + n}.0625`],
  ],
  boolean: [['boolean', (n) => `${n % 2 === 0}`]],
  date: [['date', (n) => `'2026-03-${10 + (n % 19)}'`]],
} satisfies Record<string, readonly (readonly [string, (n: number) => string])[]>;
type Family = keyof typeof types;
const families = Object.keys(types) as Family[];

interface Column {
  name: string;
  readonly family: Family;
  width: number;
  isRequired: boolean;
  readonly default?: string;
}

interface Table {
  readonly name: string;
  readonly columns: Column[];
  readonly states: string[];
  isKeyWide: boolean;
  /** MySQL cannot widen the key of such a table alone, and gh-ost refuses it. */
  hasForeignKeys: boolean;
}

export class Application {
  readonly #tool: Tool;
  readonly #isPostgres: boolean;
  readonly #tables: Table[] = [];
  readonly #joinTables: string[] = [];
  /** For new names, versions and ids. */
  #count = 0;

  constructor(tool: Tool, { isPostgres }: { readonly isPostgres: boolean }) {
    this.#tool = tool;
    this.#isPostgres = isPostgres;
  }

  setUp(): Script[] {
    const [name, columns] = this.#tool.table(this.#isPostgres ? 'timestamptz' : 'datetime(3)');
    return [
      [`CREATE TABLE ${name} (${columns})`],
      ...this.migrate('table', 0),
      ...this.migrate('table', 0),
    ];
  }

  migrate(kind: Kind, choice: number): Script[] {
    const [before, after] = this.#tool.record(++this.#count);
    const statements = this.#statements(kind, choice);
    const scripts = statements.some((each) => each.includes('CONCURRENTLY'))
      ? [before, statements, after]
      : [before, [...statements, ...after]];
    return scripts.filter((script) => script.length > 0);
  }

  /** The rows with the ids 1 to 3 stay, since foreign keys refer to them. */
  work(choice: number): Script[] {
    const table = pick(this.#tables, choice);
    const links = this.#joinTables.flatMap((name) => [
      this.#link(name),
      `DELETE FROM ${name} WHERE right_id % 4 = ${choice % 4} AND left_id > 1`,
    ]);
    const removal = `DELETE FROM ${table.name} WHERE id = ${4 + (choice % 20)}`;
    return [
      [this.#insert(table), this.#update(table, `id % 5 = ${choice % 5}`), removal, ...links],
    ];
  }

  insertIntoAll(): Script[] {
    return [this.#tables.map((table) => this.#insert(table))];
  }

  /** A migration that has nothing to change gives no statement, like one of data that finds no row. */
  #statements(kind: Kind, choice: number): string[] {
    if (kind === 'table') return this.#create();
    const table = pick(this.#tables, choice);
    const rest = Math.floor(choice / 7);
    const alter = (clause: string): string => `ALTER TABLE ${table.name} ${clause}`;
    const columnWith = (
      isFit: (column: Column) => boolean,
      change: (column: Column) => string[],
    ) => {
      const fitting = table.columns.filter(isFit);
      return fitting.length === 0 ? [] : change(pick(fitting, rest));
    };
    const online = (change: () => string): string[] => this.#online(table, rest, change);
    switch (kind) {
      case 'add nullable':
        return online(() => this.#add(table, rest, { isRequired: false }));
      case 'add with default':
        return online(() =>
          this.#add(table, rest, { isRequired: choice % 2 === 0, hasDefault: true }),
        );
      case 'add required':
        return this.#addRequired(table, rest).map(alter);
      case 'add and backfill':
        return [
          alter(this.#add(table, rest, { isRequired: false })),
          ...this.#require(table, pick(table.columns, -1)),
        ];
      case 'set not null':
        return columnWith(
          (each) => !each.isRequired,
          (column) => this.#require(table, column),
        );
      case 'drop not null':
        return columnWith(
          (each) => each.isRequired,
          (column) => online(() => this.#modify(column, { isRequired: false })),
        );
      case 'rename':
        return columnWith(Boolean, (column) => {
          const former = column.name;
          column.name = `c${++this.#count}`;
          return [alter(`RENAME COLUMN ${former} TO ${column.name}`)];
        });
      case 'drop':
        return columnWith(Boolean, (column) =>
          online(
            () => `DROP COLUMN ${table.columns.splice(table.columns.indexOf(column), 1)[0]?.name}`,
          ),
        );
      case 'widen':
        return columnWith(
          ({ family, width }) => width + 1 < types[family].length,
          (column) => online(() => this.#modify(column, { width: column.width + 1 })),
        );
      default:
        return this.#ofTable(kind, table, rest);
    }
  }

  #ofTable(kind: Kind, table: Table, choice: number): string[] {
    const { name } = table;
    const id = ++this.#count;
    switch (kind) {
      case 'widen key':
        if (table.isKeyWide || (table.hasForeignKeys && !this.#isPostgres)) return [];
        return this.#online(table, choice, () => {
          table.isKeyWide = true;
          return this.#isPostgres ? 'ALTER id TYPE bigint' : 'MODIFY id bigint NOT NULL';
        });
      case 'enum value':
        table.states.push(`'s${id}'`);
        return this.#isPostgres
          ? [`ALTER TYPE ${name}_state ADD VALUE 's${id}'`]
          : [`ALTER TABLE ${name} MODIFY state enum(${table.states}) NOT NULL`];
      case 'index':
        return [
          `CREATE INDEX ${this.#isPostgres && choice % 2 === 0 ? 'CONCURRENTLY' : ''} i${id} ON ${name} (state, id)`,
        ];
      case 'foreign key': {
        const parent = pick(this.#tables, choice);
        table.hasForeignKeys = parent.hasForeignKeys = true;
        return [
          `ALTER TABLE ${name} ADD COLUMN r${id} ${parent.isKeyWide ? 'bigint' : 'int'}`,
          `ALTER TABLE ${name} ADD CONSTRAINT f${id} FOREIGN KEY (r${id}) REFERENCES ${parent.name} (id)`,
          `UPDATE ${name} SET r${id} = 1 + id % 3 WHERE id % 2 = 0`,
        ];
      }
      case 'join table':
        return this.#createJoinTable(`links${id}`, choice);
      default:
        assert.equal(kind, 'several');
        return (['add with default', 'rename', 'widen', 'drop'] as const).flatMap((each) => [
          ...this.#statements(each, choice),
          this.#insert(pick(this.#tables, choice)),
        ]);
    }
  }

  #create(): string[] {
    const name = `t${++this.#count}`;
    const columns = families.map((family, index) => ({
      name: `${family}_value`,
      family,
      width: 0,
      isRequired: index % 2 === 1,
    }));
    const table = {
      name,
      columns,
      states: ["'new'", "'paid'"],
      isKeyWide: false,
      hasForeignKeys: false,
    };
    this.#tables.push(table);
    const state = this.#isPostgres ? `${name}_state` : `enum(${table.states})`;
    return [
      ...(this.#isPostgres ? [`CREATE TYPE ${state} AS ENUM (${table.states})`] : []),
      `CREATE TABLE ${name} (id int PRIMARY KEY, state ${state} NOT NULL, ${columns.map(definitionOf)})`,
      ...Array.from({ length: 20 }, (_, index) => this.#insert(table, index + 1)),
    ];
  }

  #createJoinTable(name: string, choice: number): string[] {
    const getsIdentity = this.#isPostgres && choice % 2 === 0;
    this.#joinTables.push(name);
    return [
      `CREATE TABLE ${name} (left_id bigint NOT NULL, right_id bigint NOT NULL)`,
      ...(getsIdentity ? [`ALTER TABLE ${name} REPLICA IDENTITY FULL`] : []),
      `INSERT INTO ${name} VALUES (1, 1), (2, 1), (2, 2), (3, 3)`,
    ];
  }

  /** A third of MySQL's changes go through gh-ost. `change` changes the model, and returns its clause. */
  #online(table: Table, choice: number, change: () => string): string[] {
    if (this.#isPostgres || table.hasForeignKeys || choice % 3 > 0)
      return [`ALTER TABLE ${table.name} ${change()}`];
    const before = [...table.columns];
    const write = this.#update(table, 'id <= 3');
    const clause = change();
    const kept = table.columns.filter((each) => before.includes(each)).map(({ name }) => name);
    return byGhost(table.name, clause, { shared: ['id', 'state', ...kept], write });
  }

  #add(
    table: Table,
    choice: number,
    { isRequired, hasDefault }: { isRequired: boolean; hasDefault?: true },
  ): string {
    const plain = {
      name: `c${++this.#count}`,
      family: pick(families, choice),
      width: 0,
      isRequired,
    };
    const column = hasDefault ? { ...plain, default: valueOf(plain, 7) } : plain;
    table.columns.push(column);
    return `ADD COLUMN ${definitionOf(column)}`;
  }

  /** As Django does: the default only fills the rows that exist. */
  #addRequired(table: Table, choice: number): string[] {
    const addition = this.#add(table, choice, { isRequired: true });
    const column = pick(table.columns, -1);
    return [
      `${addition} DEFAULT ${valueOf(column, 8)}`,
      `ALTER COLUMN ${column.name} DROP DEFAULT`,
    ];
  }

  #require({ name }: Table, column: Column): string[] {
    return [
      `UPDATE ${name} SET ${column.name} = ${valueOf(column, 9)} WHERE ${column.name} IS NULL`,
      `ALTER TABLE ${name} ${this.#modify(column, { isRequired: true })}`,
    ];
  }

  #modify(column: Column, change: { width: number } | { isRequired: boolean }): string {
    Object.assign(column, change);
    if (!this.#isPostgres) return `MODIFY ${definitionOf(column)}`;
    if ('width' in change) return `ALTER ${column.name} TYPE ${typeOf(column)[0]}`;
    return `ALTER ${column.name} ${change.isRequired ? 'SET' : 'DROP'} NOT NULL`;
  }

  #insert(table: Table, given?: number): string {
    const n = ++this.#count;
    const id = given ?? n + (table.isKeyWide ? 5_000_000_000 : 100);
    const values = table.columns.map((column) => cellOf(column, n));
    const names = ['id', 'state', ...table.columns.map(({ name }) => name)];
    return `INSERT INTO ${table.name} (${names}) VALUES (${[id, pick(table.states, -1), ...values]})`;
  }

  #update({ name, columns, states }: Table, condition: string): string {
    const n = ++this.#count;
    const changes = columns
      .filter((_, at) => (at + n) % 2 === 0)
      .map((column) => `${column.name} = ${cellOf(column, n)}`);
    return `UPDATE ${name} SET ${[`state = ${pick(states, n)}`, ...changes]} WHERE ${condition}`;
  }

  #link(name: string): string {
    const n = ++this.#count;
    return `INSERT INTO ${name} VALUES (${n}, ${n}), (${n}, ${n + 1})`;
  }
}

function typeOf({ family, width }: Column): readonly [string, (n: number) => string] {
  return types[family][width] ?? assert.fail();
}

function valueOf(column: Column, n: number): string {
  return typeOf(column)[1](n);
}

function cellOf(column: Column, n: number): string {
  return column.isRequired || n % 3 > 0 ? valueOf(column, n) : 'NULL';
}

function definitionOf(column: Column): string {
  const rest = column.default === undefined ? '' : ` DEFAULT ${column.default}`;
  return `${column.name} ${typeOf(column)[0]}${column.isRequired ? ' NOT NULL' : ''}${rest}`;
}

function pick<Item>(items: readonly Item[], choice: number): Item {
  return items.at(choice % items.length) ?? assert.fail();
}
