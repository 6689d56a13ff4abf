/** Parses times such as `2026-01-31T10:00:00.000`, with or without a time zone. */

/**
 * Returns milliseconds since 1970, or undefined if invalid. The default time zone is UTC, as in
 * Kafka.
 */
export function parseTime(text: string): number | undefined {
  const match = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,3})?)(Z|[+-]\d\d(?::?\d\d)?)?$/.exec(
    text,
  );
  if (match?.[1] === undefined) return undefined;
  const zone = match[2] ?? 'Z';
  const full = /^[+-]\d\d$/.test(zone) ? `${zone}:00` : zone.replace(/^([+-]\d\d)(\d\d)$/, '$1:$2');
  const time = Date.parse(`${match[1]}${full}`);
  return Number.isNaN(time) ? undefined : time;
}

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

const units: Readonly<Record<string, number>> = { s: SECOND, m: MINUTE, h: HOUR, d: DAY };

/**
 * Accepts relative times such as `-90m` or `-1d12h`, dates, dates with a time, and milliseconds
 * since 1970. Returns undefined if invalid.
 */
export function parseMoment(text: string, nowMs: number): number | undefined {
  if (/^\d+$/.test(text)) return Number(text);
  if (/^-(?:\d+[smhd])+$/.test(text)) {
    const parts = text.matchAll(/(\d+)([smhd])/g);
    return parts.reduce(
      (ms, [, count, unit = '']) => ms - Number(count) * (units[unit] ?? 0),
      nowMs,
    );
  }
  const date = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(:\d\d(?:\.\d{1,3})?)?(Z|[+-][\d:]+)?)?$/.exec(
    text,
  );
  if (date === null) return undefined;
  const [, day, minute = '00:00', seconds = ':00', zone = ''] = date;
  // Date.parse takes 30 February for a day of March.
  if (new Date(day ?? '').getUTCDate() !== Number(day?.slice(-2))) return undefined;
  return parseTime(`${day}T${minute}${seconds}${zone}`);
}
