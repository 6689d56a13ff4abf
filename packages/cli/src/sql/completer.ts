/** Completes in the shell. It asks the service for names when it first needs them. */
import { quotedName, type SqlClient } from '@odradek/sql';
import { completionsAt, tablesIn } from '@odradek/sql/completion';

/** Nothing can be typed meanwhile. What arrives later is there for the next Tab. */
const WAIT_MS_MAX = 5000;

interface Names {
  tables: readonly string[] | undefined;
  readonly columns: Map<string, readonly string[]>;
}

export class Completer {
  readonly #client: SqlClient;
  readonly #waitMsMax: number;
  #names: Names = { tables: undefined, columns: new Map() };
  #learning: Promise<unknown> | undefined;
  #forgetting = new AbortController();

  constructor(client: SqlClient, waitMsMax = WAIT_MS_MAX) {
    this.#client = client;
    this.#waitMsMax = waitMsMax;
  }

  /** Topics and their columns change. This also cancels what is being asked. */
  forget(): void {
    this.#forgetting.abort();
    this.#forgetting = new AbortController();
    this.#names = { tables: undefined, columns: new Map() };
  }

  /** As readline wants it: the choices, and the end of `before` that they replace. */
  async complete(before: string, after: string): Promise<[string[], string]> {
    const head = before.replace(/^\\d\s/, 'DESCRIBE ');
    const [names, { signal }] = [this.#names, this.#forgetting];
    // With fewer names, it still completes. Running the statement tells what is wrong.
    this.#learning = Promise.resolve(this.#learning)
      .then(() => this.#learn(head + after, names, signal))
      .catch(() => undefined);
    const late = Promise.withResolvers<void>();
    using _timer = setTimeout(late.resolve, this.#waitMsMax);
    await Promise.race([this.#learning, late.promise]);
    const known = { tables: names.tables ?? [], columns: names.columns };
    const { start, choices } = completionsAt(head + after, head.length, known);
    return [choices.map(({ text }) => text), head.slice(start)];
  }

  async #learn(statement: string, names: Names, signal: AbortSignal): Promise<void> {
    const tables = (names.tables ??= await this.#client.tables(signal));
    for (const table of tablesIn(statement)) {
      if (!tables.includes(table) || names.columns.has(table)) continue;
      const describe = `DESCRIBE ${quotedName(table)}`;
      const rows = await this.#client.query<{ column_name: string }>(describe, [], { signal });
      const columns = rows.map((row) => row.column_name);
      names.columns.set(table, columns);
    }
  }
}
