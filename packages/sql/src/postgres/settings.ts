/** The settings of a session. A value that would have to change something, and cannot, is refused. */
import { offsetsIn } from '@odradek/world/text/time-zone';
import type { StatementOptions } from '../model/session.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { lazily, type Row, rowsIn } from './reference/rows.ts';
import { pgSettings } from './reference/settings.ts';

interface Setting {
  readonly name: string;
  readonly initial: string;
  /** What a user may set, in words. Without it, the setting is fixed. */
  readonly allowed?: string;
  /** The value as `SHOW` gives it, or `undefined` if it is refused. */
  readonly parse?: (text: string) => string | undefined;
  /** Its row in PostgreSQL's `pg_settings`. */
  readonly facts?: Row;
}

/** By the names of the settings. It lacks those that have their initial values. */
export type SettingValues = ReadonlyMap<string, string>;

/** Clients choose their catalog queries by it. */
export const SERVER_VERSION = '15.0';
const VALUE_LENGTH_MAX = 1000;
const unitsMs = { us: 0.001, ms: 1, s: 1000, min: 60_000, h: 3_600_000, d: 86_400_000 };
/** Of the settings that tune PostgreSQL's planner, memory, storage and logs, and never change a result. */
const tuning =
  /^(Query Tuning|Resource Usage|Developer|Reporting|Write-Ahead|Statistics|Connections)/;
const largerUnits: Readonly<Record<string, readonly [unit: string, factor: number]>> = {
  B: ['kB', 1024],
  kB: ['MB', 1024],
  MB: ['GB', 1024],
  ms: ['s', 1000],
  s: ['min', 60],
  min: ['h', 60],
  h: ['d', 24],
};

const ownSettings: readonly Setting[] = [
  { name: 'TimeZone', initial: 'UTC', allowed: 'a name such as Europe/Prague', parse: timeZoneOf },
  {
    name: 'statement_timeout',
    initial: '0',
    allowed: 'a time such as 30s, or 0',
    parse: (text) => (durationMsOf(text) === undefined ? undefined : text),
  },
  oneOf('bad_records', 'fail', 'skip'),
  oneOf('dialect', 'postgres', 'duckdb'),
  oneOf('client_min_messages', 'notice', 'warning', 'error', 'log', 'debug1'),
  ...['default_transaction_read_only', 'transaction_read_only'].map((name) => ({
    name,
    initial: 'off',
    allowed: 'on or off',
    parse: booleanOf,
  })),
  // Without a conversion, as SQL_ASCII asks, the text is UTF-8 too.
  // PostgreSQL ignores all but the letters and digits of the name, and asyncpg sends it in quotes.
  only('client_encoding', 'UTF8', /^\W*(utf[\W_]*8|unicode|sql[\W_]*ascii)\W*$/i),
  only('DateStyle', 'ISO, MDY', /^iso(, *(mdy|ymd))?$/i),
  only('IntervalStyle', 'postgres', /^postgres$/i),
  only('bytea_output', 'hex', /^hex$/i),
  only('standard_conforming_strings', 'on', /^(on|true)$/i),
  { name: 'search_path', initial: '"$user", public', allowed: 'a list of schemas', parse: String },
  ...['transaction_isolation', 'default_transaction_isolation'].map((name) =>
    oneOf(name, 'read committed', 'read uncommitted', 'repeatable read'),
  ),
  only('role', 'none', /^none$/i),
  only('idle_in_transaction_session_timeout', '0', /^0$/),
  only('idle_session_timeout', '0', /^0$/),
  only('transaction_timeout', '0', /^0$/),
  // Floats always have their exact digits, and there are no locks, commits or plans to tune.
  ...Object.entries({
    application_name: '',
    extra_float_digits: '1',
    lock_timeout: '0',
    row_security: 'on',
    check_function_bodies: 'on',
    jit: 'off',
    geqo: 'off',
  }).map(([name, initial]) => ({ name, initial, allowed: 'a short text', parse: String })),
  ...Object.entries({
    server_version: SERVER_VERSION,
    server_version_num: '150000',
    server_encoding: 'UTF8',
    integer_datetimes: 'on',
    is_superuser: 'off',
    in_hot_standby: 'off',
    session_authorization: '',
    lc_collate: 'C',
    lc_ctype: 'C',
    lc_messages: 'C',
    max_connections: '500',
    max_identifier_length: '255',
    max_index_keys: '32',
  }).map(([name, initial]) => ({ name, initial })),
];

/** The client is told of these at the start, and of each change. */
export const reportedSettings: readonly string[] = [
  ...['server_version', 'server_encoding', 'client_encoding', 'application_name', 'DateStyle'],
  ...['IntervalStyle', 'TimeZone', 'integer_datetimes', 'standard_conforming_strings'],
  ...['is_superuser', 'in_hot_standby', 'default_transaction_read_only'],
];

/** Ours, and all others of PostgreSQL with their defaults. */
const byName = lazily(() => {
  const all = new Map(
    rowsIn(pgSettings)
      .map(settingOf)
      .map((each) => [each.name.toLowerCase(), each]),
  );
  for (const own of ownSettings) {
    const key = own.name.toLowerCase();
    all.set(key, { ...own, facts: { ...all.get(key)?.facts, setting: null } });
  }
  return all;
});

export function allSettings(): Setting[] {
  return [...byName().values()];
}

export function isSetting(name: string): boolean {
  return byName().has(name.toLowerCase());
}

export function settingNamed(name: string): Setting {
  const setting = byName().get(name.toLowerCase());
  if (setting !== undefined) return setting;
  throw new SqlError(sqlStates.unknownSetting, `There is no setting "${name}". See SHOW ALL.`);
}

export function settingValue(values: SettingValues, name: string): string {
  const setting = settingNamed(name);
  return values.get(setting.name) ?? values.get(`default_${setting.name}`) ?? setting.initial;
}

/** Whether a name without a schema can mean a topic. */
export function searchesPublic(values: SettingValues): boolean {
  return /(^|,) *"?public"? *(,|$)/i.test(settingValue(values, 'search_path'));
}

export function withSetting(values: SettingValues, name: string, text: string): SettingValues {
  const setting = settingNamed(name);
  const value = text.length > VALUE_LENGTH_MAX ? undefined : setting.parse?.(text);
  if (value !== undefined || text === settingValue(values, name)) {
    return new Map(values).set(setting.name, value ?? text);
  }
  throw new SqlError(
    sqlStates.invalidParameter,
    setting.allowed === undefined
      ? `${setting.name} cannot be changed.`
      : `${setting.name} cannot be "${text.slice(0, 100)}". It must be ${setting.allowed}.`,
  );
}

export function statementOptionsOf(values: SettingValues): StatementOptions {
  const timeoutMs = durationMsOf(settingValue(values, 'statement_timeout'));
  return {
    timeZone: settingValue(values, 'TimeZone'),
    badRecords: settingValue(values, 'bad_records') === 'skip' ? 'skip' : 'fail',
    timeoutMs: timeoutMs === 0 ? undefined : timeoutMs,
  };
}

export function booleanOf(text: string): 'on' | 'off' | undefined {
  if (/^(on|true|yes|1)$/i.test(text)) return 'on';
  return /^(off|false|no|0)$/i.test(text) ? 'off' : undefined;
}

function settingOf(facts: Row): Setting {
  const { name, setting, unit, context, category, vartype } = facts;
  const fixed = { name: String(name), initial: withUnit(String(setting), unit), facts };
  if (context === 'user' && tuning.test(String(category))) {
    return vartype === 'bool'
      ? { ...fixed, allowed: 'on or off', parse: booleanOf }
      : { ...fixed, allowed: 'a short text', parse: String };
  }
  // Tools set what they rely on, such as `array_nulls = true`.
  const parse = (text: string) => (booleanOf(text) === setting ? fixed.initial : undefined);
  return { ...fixed, parse };
}

/** In the largest unit that gives a whole number, as `SHOW` has it. */
function withUnit(setting: string, unit: unknown): string {
  if (typeof unit !== 'string' || Number(setting) <= 0) return setting;
  if (unit === '8kB') return withUnit(String(Number(setting) * 8), 'kB');
  const [larger, factor = Number.NaN] = largerUnits[unit] ?? [];
  return Number(setting) % factor === 0
    ? withUnit(String(Number(setting) / factor), larger)
    : setting + unit;
}

function oneOf(name: string, initial: string, ...others: readonly string[]): Setting {
  const words = [initial, ...others];
  const parse = (text: string): string | undefined =>
    words.find((word) => word === text.toLowerCase());
  return { name, initial, allowed: words.join(' or '), parse };
}

/** A setting with one value, which has several spellings. */
function only(name: string, initial: string, spellings: RegExp): Setting {
  const parse = (text: string): string | undefined => (spellings.test(text) ? initial : undefined);
  return { name, initial, allowed: initial, parse };
}

function durationMsOf(text: string): number | undefined {
  const match = /^(\d+(?:\.\d+)?) *(us|ms|s|min|h|d)?$/.exec(text);
  if (match === null) return undefined;
  const ms = Math.ceil(Number(match[1]) * unitsMs[(match[2] ?? 'ms') as keyof typeof unitsMs]);
  return ms < 2 ** 31 ? ms : undefined;
}

/** A number counts hours to the east. POSIX's `GMT+1`, which JDBC sends, counts to the west, as `Etc/GMT+1` does. */
function timeZoneOf(text: string): string | undefined {
  const west = /^(?:GMT|UTC)([+-]\d\d?)(?::00)?$/i.exec(text)?.[1];
  const hours = /^[+-]?\d\d?$/.test(text) ? -Number(text) : Number(west);
  const name = Number.isNaN(hours) ? text : `Etc/GMT${hours < 0 ? '' : '+'}${hours}`;
  if (!/^[a-z]/i.test(name) || offsetsIn(name) === undefined) return undefined;
  const { timeZone } = new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions();
  return timeZone.toLowerCase() === name.toLowerCase() ? timeZone : name;
}
