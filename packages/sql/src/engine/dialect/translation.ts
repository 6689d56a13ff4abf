/**
 * Writes a query that is meant as in PostgreSQL in DuckDB's dialect. What an operator means depends on the types
 * of its operands, and those on the operators within them, so the rules are applied until no type changes.
 */
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { quotedName, type SqlType } from '../../model/types.ts';
import type { Database } from '../database.ts';
import { Text } from '../text.ts';
import { registerNumericFunctions } from './numeric-functions.ts';
import { addMissingTypes, probeOf, typesIn } from './operand-types.ts';
import { Rewriting, type Stage } from './rewriting.ts';
import { hasNode, type Node, selection, sqlOf } from './tree.ts';

const ROUNDS_MAX = 50;

/** The guard must have checked the text, since this binds it. */
export async function inDuckDbDialect(database: Database, text: Text): Promise<Text> {
  return new Translation(
    database,
    text,
    (await database.serialized('json_serialize_sql(?)', text)) as Node,
  ).run();
}

class Translation {
  readonly #database: Database;
  readonly #text: Text;
  readonly #tree: Node;
  readonly #types = new Map<Node, SqlType>();
  readonly #macros = new Set<string>();

  constructor(database: Database, text: Text, tree: Node) {
    this.#database = database;
    this.#text = text;
    this.#tree = tree;
  }

  async run(): Promise<Text> {
    await this.#learnTypes();
    const rewriting = await this.#rewrite('final');
    if (rewriting.tree === this.#tree) return this.#text;
    await this.#keepNames(rewriting);
    return Text.own(await sqlOf(this.#database, rewriting.tree));
  }

  async #learnTypes(): Promise<void> {
    const tried = new Set<string>();
    let failed: Text | undefined;
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const { tree, operands } = await this.#rewrite(failed ? 'cautious probe' : 'probe');
      if (operands.length === 0) return;
      const probe = await probeOf(this.#database, tree, operands);
      const isRepeated = tried.has(probe.text.value);
      if (isRepeated && !failed) return;
      const types = isRepeated ? undefined : await typesIn(this.#database, probe);
      if (types === undefined && failed) return this.#fail(failed);
      if (types !== undefined) {
        tried.add(probe.text.value);
        await addMissingTypes(this.#database, operands, types);
        for (const [node, type] of types) this.#types.set(node, type);
      }
      failed = types === undefined ? probe.text : undefined;
    }
    throw new SqlError(
      sqlStates.notSupported,
      'The operators of this query are nested too deeply.',
    );
  }

  /** The error of the user's own text has a position. */
  async #fail(probe: Text): Promise<never> {
    for (const text of [this.#text, probe]) (await this.#database.prepare(text)).destroySync();
    throw new SqlError(
      sqlStates.notSupported,
      "This query cannot be translated from PostgreSQL's dialect. SET dialect = duckdb runs it in DuckDB's.",
    );
  }

  async #rewrite(stage: Stage): Promise<Rewriting> {
    const rewriting = new Rewriting(this.#text, this.#tree, this.#types, stage);
    if (rewriting.tree !== this.#tree) registerNumericFunctions(this.#database);
    const added = [...rewriting.macros].filter(([name]) => !this.#macros.has(name));
    for (const [name] of added) this.#macros.add(name);
    const statements = added.map(
      ([name, definition]) => `CREATE OR REPLACE TEMP MACRO ${quotedName(name)}${definition}`,
    );
    if (added.length > 0) await this.#database.run(statements.join(';'));
    return rewriting;
  }

  /** DuckDB names a column after its expression, which should be the one that the user wrote. */
  async #keepNames({ tree, originals }: Rewriting): Promise<void> {
    const items: Node[] = [];
    hasNode(tree, ({ select_list: list = [] }) => {
      items.push(...list.filter((item) => !item.alias && originals.has(item)));
      return false;
    });
    for (const item of items.filter(
      (each) => !hasNode(each, ({ class: kind }) => kind === 'STAR'),
    )) {
      const statement = await sqlOf(this.#database, selection([originals.get(item) ?? item]));
      Object.assign(item, { alias: statement.slice('SELECT '.length) });
    }
  }
}
