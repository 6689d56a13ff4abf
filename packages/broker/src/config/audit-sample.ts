/**
 * Parses `audit.log.sample`: `Produce:100,Fetch:1000` writes one of 100 or 1000 requests of the API. The
 * audit log (`audit/`) uses it.
 */
import { apis, ownApis } from '@odradek/wire';
import type { Validator } from '@odradek/world/settings/validators';
import { ConfigError } from './config-error.ts';
import { readPairs } from './listeners.ts';

const SETTING_NAME = 'audit.log.sample';

/** The sampling rates by API key. Throws `ConfigError`. */
export function parseAuditSample(text: string): ReadonlyMap<number, number> {
  const oneOf = new Map<number, number>();
  for (const [name, count] of readPairs(SETTING_NAME, text)) {
    const key = [...apis, ...ownApis].find((api) => api.name === name)?.key;
    if (key === undefined) throw invalid(text, `there is no API ${name}`);
    if (!/^[1-9][0-9]{0,8}$/.test(count)) {
      throw invalid(text, `one of how many, a whole number from 1 on, follows ${name}:`);
    }
    oneOf.set(key, Number(count));
  }
  return oneOf;
}

export const auditSample: Validator = {
  text: 'API:one of how many, …, or empty',
  removesDuplicates: false,
  check: (_name, value) => {
    if (typeof value === 'string') parseAuditSample(value);
  },
};

function invalid(text: string, reason: string): ConfigError {
  return new ConfigError(`Invalid value ${text} for configuration ${SETTING_NAME}: ${reason}`);
}
