/** Parses RFC 5424 and RFC 3164. What is neither is kept whole as the message. */
import { isUtf8 } from 'node:buffer';
import { type Struct, schemas } from '@odradek/connect';
import { utf8OrWindows } from '../file/encoding.ts';

const { optional, string, int32, map } = schemas;

export const syslogSchema = schemas.struct(
  {
    facility: optional(int32),
    severity: optional(int32),
    timestamp: optional(schemas.timestamp),
    host: optional(string),
    appName: optional(string),
    processId: optional(string),
    messageId: optional(string),
    structuredData: optional(map(string, map(string, string))),
    message: string,
    remoteAddress: string,
  },
  'odradek.Syslog',
);

const months = 'JanFebMarAprMayJunJulAugSepOctNovDec';
const modern = /^1 (\S+) (\S+) (\S+) (\S+) (\S+) /;
/** Many senders leave out the host, and some put an ISO time into the old format. */
const old =
  /^(?:(?<time>[A-Z][a-z]{2} [ \d]?\d \d\d:\d\d:\d\d|\d{4}-\d\d-\d\dT\S+) (?:(?<host>[^\s[]*[^\s:[]) )?)?(?:(?<app>[^\s:[]+)(?:\[(?<pid>\w+)\])?: )?/;
const element = /\[([^\s\]]+)((?: [^\s=\]]+="(?:[^"\\]|\\.)*")*)\]/gsy;

/** Senders cut long messages, also inside a character. A byte order mark promises UTF-8 all the same. */
export function syslogText(frame: Buffer): string {
  const bytes = frame.at(-1) === 0 ? frame.subarray(0, -1) : frame;
  return (
    isUtf8(bytes) || bytes.includes('\uFEFF') ? String(bytes) : utf8OrWindows(bytes)
  ).trimEnd();
}

export function parseSyslog(text: string, now: Date): Struct {
  const [head, priority] = /^<(\d{1,3})>/.exec(text) ?? [];
  if (head === undefined || Number(priority) > 191) return { message: text };
  const rest = text.slice(head.length);
  return {
    facility: Number(priority) >> 3,
    severity: Number(priority) & 7,
    ...(parseModern(rest, now) ?? parseOld(rest, now)),
  };
}

function parseModern(text: string, now: Date): Struct | undefined {
  const match = modern.exec(text);
  if (match === null) return undefined;
  const [, time, host, appName, processId, messageId] = match.map((part) =>
    part === '-' ? null : part,
  );
  const rest = text.slice(match[0].length);
  const data = new Map<unknown, Map<unknown, string>>();
  let end = rest.startsWith('-') ? 1 : 0;
  for (const [all, id, parameters = ''] of rest.matchAll(element)) {
    const pairs = parameters.matchAll(/ ([^=]+)="((?:[^"\\]|\\.)*)"/gs);
    const own = data.get(id) ?? new Map<unknown, string>();
    for (const [, name, escaped = ''] of pairs) {
      const value = escaped.replaceAll(/\\(["\\\]])/g, '$1');
      own.set(name, own.has(name) ? `${own.get(name)}\n${value}` : value);
    }
    data.set(id, own);
    end += all.length;
  }
  return {
    timestamp: timeOf(time ?? '', now),
    host,
    appName,
    processId,
    messageId,
    structuredData: data.size > 0 ? data : null,
    message: rest.slice(end).replace(/^ ?\uFEFF?/, ''),
  };
}

function parseOld(text: string, now: Date): Struct {
  const match = old.exec(text);
  const { time = '', host = null, app = null, pid = null } = match?.groups ?? {};
  return {
    timestamp: timeOf(time, now),
    host,
    appName: app,
    processId: pid,
    message: text.slice(match?.[0].length),
  };
}

/** The old format has neither zone nor year: it gets the worker's zone, and the nearest year. */
function timeOf(text: string, now: Date): Date | null {
  const hasYear = /^\d{4}-/.test(text);
  if (!hasYear && (text === '' || !months.includes(text.slice(0, 3)))) return null;
  const times = hasYear
    ? [Date.parse(text)]
    : [-1, 0, 1].map((step) => Date.parse(`${text} ${now.getFullYear() + step}`));
  const [nearest] = times
    .filter(Number.isFinite)
    .toSorted((a, b) => Math.abs(a - now.getTime()) - Math.abs(b - now.getTime()));
  return nearest === undefined ? null : new Date(nearest);
}
