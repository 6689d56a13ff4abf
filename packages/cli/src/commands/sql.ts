/** Runs statements at the SQL service: those given, or those typed into a shell. */
import { buffer } from 'node:stream/consumers';
import { isSubscription, SqlClient, statementsOf } from '@odradek/sql';
import { decodeText, TextError } from '@odradek/world/text';
import { offsetsIn } from '@odradek/world/text/time-zone';
import { command, connectionOptions } from '../command-line/command.ts';
import { type ServiceChoice, serviceOf } from '../connecting/service.ts';
import type { Context } from '../process/context.ts';
import { CommandFailure, UsageMistake } from '../process/failure.ts';
import { readText } from '../process/read-text.ts';
import { formatOf } from '../sql/formats.ts';
import { writeWhole } from '../sql/output-file.ts';
import { runScript, type ScriptOptions } from '../sql/script.ts';

const URL_DEFAULT = 'http://localhost:8432';
/** For removing an unfinished file. */
const ENDING_MS_MAX = 2000;

export const sql = command({
  name: 'sql',
  details:
    'Every topic is a table. Without a statement, it runs standard input, or on a terminal a shell.',
  positionals: '[STATEMENT]',
  options: {
    file: { type: 'string', short: 'f', value: 'FILE', description: 'run the statements in it' },
    param: {
      type: 'string',
      multiple: true,
      value: 'VALUE',
      description: 'the value of $1; repeat it for $2 and so on',
    },
    format: {
      type: 'string',
      value: 'NAME',
      description: 'table (default), csv, json (an object in each line) or parquet',
    },
    output: {
      type: 'string',
      short: 'o',
      value: 'FILE',
      description: 'write the result there, in the format that its ending names',
    },
    'skip-bad-records': {
      type: 'boolean',
      description: 'skip and count records that do not fit their columns',
    },
    'time-zone': {
      type: 'string',
      value: 'NAME',
      description: "such as UTC or Europe/Prague (default: this machine's)",
    },
    url: {
      type: 'string',
      value: 'URL',
      description: `the SQL service (default: sql.url of the profile, or ${URL_DEFAULT})`,
    },
    profile: connectionOptions.profile,
    'command-config': connectionOptions['command-config'],
  },
  examples: [
    "odradek sql 'SELECT country, count(*) FROM orders GROUP BY ALL'",
    "odradek sql 'FROM orders WHERE country = $1' --param CZ --output orders.parquet",
    "odradek sql 'SUBSCRIBE SELECT country, count(*) FROM orders GROUP BY ALL'",
    'odradek sql --file report.sql --format csv',
    'odradek sql',
  ],
  run: async ({ options, positionals, context }) => {
    const { file, output, param: parameters = [] } = options;
    const format = formatOf(options.format, output);
    if (format === 'parquet' && output === undefined && context.isTerminal)
      throw new UsageMistake('Parquet is not for a terminal: add --output FILE');
    const how: ScriptOptions = {
      client: openSql(options),
      format,
      parameters,
      timeZone: timeZoneOf(options['time-zone']),
      badRecords: options['skip-bad-records'] === true ? 'skip' : 'fail',
      signal: context.signal,
      write: (bytes) => context.write(bytes),
      terminalWidth: context.isTerminal ? process.stdout.columns || undefined : undefined,
    };
    const script = await scriptOf(positionals, file, context);
    if (script === undefined) {
      if (output !== undefined || parameters.length > 0)
        throw new UsageMistake('--output and --param need a statement');
      const { runShell } = await import('../sql/shell.ts');
      return runShell(how, context, { input: process.stdin, output: process.stderr });
    }
    if (output === undefined) return runScript(script, how, context);
    if (statementsOf(script).some(({ text }) => isSubscription(text)))
      throw new UsageMistake(
        '--output writes a whole result, and SUBSCRIBE has no end: use --format json > FILE',
      );
    context.interruption.allowEnding(ENDING_MS_MAX);
    await writeWhole(output, (write) =>
      runScript(script, { ...how, write, terminalWidth: undefined }, context),
    );
  },
});

function openSql(choice: ServiceChoice): SqlClient {
  const { url, tls, login } = serviceOf(choice, {
    setting: 'sql.url',
    urlDefault: URL_DEFAULT,
    unknown: 'the SQL service of this cluster is unknown',
  });
  if (/^\w+:\/\/[^/]*@/.test(url))
    throw new UsageMistake('a login belongs into a profile or --command-config, not into the URL');
  return new SqlClient({ url, tls, auth: login });
}

/** `undefined` if somebody is there to type it. */
async function scriptOf(
  [statement, ...rest]: readonly string[],
  file: string | undefined,
  context: Context,
): Promise<string | undefined> {
  if (rest.length > 0)
    throw new UsageMistake("put the statement in quotes, as in odradek sql 'SELECT * FROM orders'");
  if (statement !== undefined && file !== undefined)
    throw new UsageMistake('a statement and --file exclude each other');
  if (statement !== undefined) return statement;
  if (file !== undefined) return readText(file);
  if (context.isInteractive) return undefined;
  try {
    return decodeText(await buffer(context.input));
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    throw new CommandFailure(`cannot read standard input: ${error.message}`);
  }
}

function timeZoneOf(given: string | undefined): string {
  // A wrong `TZ` leaves the machine without a zone, and its clock in UTC.
  const zone: string | undefined = given ?? new Intl.DateTimeFormat().resolvedOptions().timeZone;
  if (zone !== undefined && offsetsIn(zone) !== undefined) return zone;
  if (given === undefined) return 'UTC';
  throw new UsageMistake(`--time-zone ${given}: must be a name such as UTC or Europe/Prague`);
}
