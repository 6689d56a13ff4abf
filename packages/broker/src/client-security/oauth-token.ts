/**
 * Where a command gets its OAuth token: from an issuer (client credentials), from a file, or else
 * an unsecured one that it creates itself.
 */

import { fetchText, NodeClock } from '@odradek/world/node';
import { ownTokens } from '../security/index.ts';
import { readSettingFile } from './setting-file.ts';

type Options = ReadonlyMap<string, string>;

/** Short, because people wait for the command. */
const RETRY_MS_MAX = '5000';

/** Throws a `ConfigError`. */
export function tokenSource(settings: Options, login: Options): () => Promise<string> {
  const own = new Map([['sasl.login.retry.backoff.max.ms', RETRY_MS_MAX], ...settings]);
  const parts = { clock: new NodeClock(), fetchText, readFile: readSettingFile };
  return ownTokens(parts, (name) => own.get(name), login);
}
