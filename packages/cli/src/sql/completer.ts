/** Completes in the shell. It asks the service for names when it first needs them. */
import { quotedName, type SqlClient } from '@odradek/sql';
import { completionsAt, tablesIn } from '@odradek/sql/completion';

/** Nothing can be typed meanwhile. */
const WAIT_MS_MAX = 5000;

export class Completer {
  readonly #client: SqlClient;
  readonly #columns = new Map<string, readonly string[]>();
  #tables: readonly string[] | undefined;

  constructor(client: SqlClient) {
    this.#client = client;
  }

  /** Topics and their columns change. */
  forget(): void {
    this.#tables = undefined;
    this.#columns.clear();
  }

  /** As readline wants it: the choices, and the end of `before` that they replace. */
  async complete(before: string, after: string): Promise<[string[], string]> {
    const head = before.replace(/^\\d\s/, 'DESCRIBE ');
    // With fewer names, it still completes. Running the statement tells what is wrong.
    await this.#learn(head + after).catch(() => undefined);
    const known = { tables: this.#tables ?? [], columns: this.#columns };
    const { start, choices } = completionsAt(head + after, head.length, known);
    return [choices.map(({ text }) => text), head.slice(start)];
  }

  async #learn(statement: string): Promise<void> {
    const signal = AbortSignal.timeout(WAIT_MS_MAX);
    const tables = (this.#tables ??= await this.#client.tables(signal));
    for (const table of tablesIn(statement)) {
      if (!tables.includes(table) || this.#columns.has(table)) continue;
      const rows = await this.#client.query<{ column_name: string }>(
        `DESCRIBE ${quotedName(table)}`,
        [],
        { signal },
      );
      this.#columns.set(
        table,
        rows.map((row) => row.column_name),
      );
    }
  }
}
