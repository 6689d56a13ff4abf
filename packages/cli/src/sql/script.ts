/** Runs statements one after the other, and prints their results. The first that fails ends the script. */
import {
  isSubscription,
  type Result,
  type SqlClient,
  SqlError,
  type StatementOptions,
  type Summary,
  sqlStates,
  statementsOf,
  tokensOf,
} from '@odradek/sql';
import type { Context } from '../process/context.ts';
import { CommandFailure, UsageMistake } from '../process/failure.ts';
import { Progress } from '../process/progress.ts';
import { excerptAt } from './display-text.ts';
import { csvPrinter, type Format, jsonPrinter, type RowPrinter } from './formats.ts';
import { TablePrinter } from './table.ts';

export interface ScriptOptions extends Pick<StatementOptions, 'timeZone' | 'badRecords'> {
  readonly client: SqlClient;
  readonly format: Format;
  /** Each statement gets those that it uses. */
  readonly parameters: readonly string[];
  readonly signal: AbortSignal;
  /** Only if the output is a terminal. */
  readonly terminalWidth: number | undefined;
  write(bytes: Uint8Array): Promise<void> | undefined;
}

/** Throws a `CommandFailure` or a `UsageMistake`. */
export async function runScript(
  script: string,
  options: ScriptOptions,
  context: Context,
): Promise<void> {
  const statements = statementsOf(script);
  const { format, parameters } = options;
  const queryCount = statements.filter(({ text }) => isQuery(text)).length;
  if (statements.length === 0) throw new UsageMistake('there is no statement', HELP);
  if ((format === 'csv' || format === 'parquet') && queryCount !== 1)
    throw new UsageMistake(`${format} holds the result of one query, not of ${queryCount}`, HELP);
  if (statements.slice(0, -1).some(({ text }) => isSubscription(text)))
    throw new UsageMistake('SUBSCRIBE does not end, so it must be the last statement', HELP);
  const needed = parameterCountOf(script);
  if (needed !== parameters.length)
    throw new UsageMistake(
      `the SQL has ${counted(needed, 'parameter')}, and --param gives ${parameters.length}` +
        (needed === 0 ? '. Within double quotes, a shell replaces $1' : ''),
      HELP,
    );
  let hasTable = false;
  for (const { text, start } of statements) {
    if (hasTable && isQuery(text)) await options.write(Buffer.from('\n'));
    hasTable ||= format === 'table' && isQuery(text);
    try {
      await runStatement(text, options, context);
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      const position = error.position ?? (statements.length > 1 ? 0 : undefined);
      const excerpt = position === undefined ? '' : `\n${excerptAt(script, start + position)}`;
      throw new CommandFailure(error.message + excerpt, adviceFor(error, options.client));
    }
  }
}

const HELP = 'odradek sql --help';

async function runStatement(
  statement: string,
  { client, format, parameters, write, terminalWidth, ...rest }: ScriptOptions,
  context: Context,
): Promise<void> {
  const startMs = performance.now();
  const progress = new Progress();
  const options: StatementOptions = {
    ...rest,
    parameters: parameters.slice(0, parameterCountOf(statement)).map((text) => ({ text })),
    onProgress: ({ readCount, totalCount, activity }) =>
      activity !== undefined
        ? context.printError(`odradek: ${activity}`)
        : progress.update(() => {
            const percent = Math.floor((100 * readCount) / Math.max(totalCount, 1));
            return `${percent} % of ${counted(totalCount, 'record')}`;
          }),
    onWarning: (message) => context.printError(`odradek: ${message}`),
  };
  const onLive = (): void => {
    if (context.isTerminal) context.printError('(waiting for changes; Ctrl-C ends it)');
  };
  let summary: Summary;
  let done: string | undefined;
  try {
    let pieces: AsyncIterator<string | Uint8Array, Summary>;
    if (format === 'parquet' && isQuery(statement)) pieces = client.parquet(statement, options);
    else {
      const result = await client.run(statement, options);
      if (result.columns.length === 0) done = result.command;
      pieces = printed(result, printerOf(result, format, terminalWidth), onLive);
    }
    summary = await writeAll(pieces, (bytes) => {
      if (terminalWidth !== undefined) progress.end();
      return write(bytes);
    });
  } finally {
    progress.end();
  }
  if (summary.skippedCount > 0)
    context.printError(
      `odradek: the result leaves out ${counted(summary.skippedCount, 'bad record')}`,
    );
  for (const warning of summary.warnings) context.printError(`odradek: ${warning}`);
  const seconds = ((performance.now() - startMs) / 1000).toFixed(2);
  const counts = `${counted(summary.rowCount, 'row')} from ${counted(summary.recordCount, 'record')}`;
  if (done === 'INSERT') done = `INSERT ${summary.rowCount}`;
  if (context.isTerminal) context.printError(done ?? `(${counts}, ${seconds} s)`);
}

function printerOf({ command, columns }: Result, format: Format, width?: number): RowPrinter {
  if (columns.length === 0) return { add: () => '', end: () => '' };
  if (format === 'csv') return csvPrinter(columns);
  if (format === 'json') return jsonPrinter(columns);
  if (command !== 'EXPLAIN') return new TablePrinter(columns, width);
  // A plan is a drawing, with line ends of its own.
  return { add: (rows) => rows.map((row) => `${row.at(-1)}\n`).join(''), end: () => '' };
}

/** `onLive` is called when the present rows of a subscription are printed. */
async function* printed(
  { command, batches }: Result,
  printer: RowPrinter,
  onLive: () => void,
): AsyncIterator<string, Summary> {
  try {
    let next = await batches.next();
    for (; !next.done; next = await batches.next()) {
      const isLive = command === 'SUBSCRIBE' && next.value.length === 0;
      yield isLive ? printer.end() : printer.add(next.value);
      if (isLive) onLive();
    }
    yield printer.end();
    return next.value;
  } finally {
    await (batches as AsyncIterator<unknown>).return?.();
  }
}

async function writeAll(
  pieces: AsyncIterator<string | Uint8Array, Summary>,
  write: ScriptOptions['write'],
): Promise<Summary> {
  try {
    for (;;) {
      const { done, value } = await pieces.next();
      if (done) return value;
      if (value.length > 0) await write(typeof value === 'string' ? Buffer.from(value) : value);
    }
  } finally {
    await pieces.return?.();
  }
}

/** The others return no rows. */
function isQuery(statement: string): boolean {
  return !/^(create|alter|drop|insert)\b/i.test(statement);
}

function parameterCountOf(text: string): number {
  return tokensOf(text).reduce(
    (most, token) =>
      token.kind === 'parameter' ? Math.max(most, Number(token.text.slice(1))) : most,
    0,
  );
}

export function adviceFor({ code, cause }: SqlError, { url }: SqlClient): string {
  if (code === sqlStates.invalidLogin)
    return 'The login is that of the brokers: name it with --profile or --command-config.';
  const reason = cause instanceof Error && 'code' in cause ? cause.code : undefined;
  if (reason === 'ECONNREFUSED')
    return 'Start one with odradek start or odradek sql-server, or name one with --url. A node with a settings file needs sql.listener.';
  const mayHaveTls = reason === 'ECONNRESET' && url.startsWith('http:');
  return mayHaveTls ? `If it has TLS, use --url ${url.replace('http', 'https')}` : '';
}

function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}
