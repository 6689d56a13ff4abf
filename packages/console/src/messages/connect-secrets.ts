/**
 * Hides the secrets in the config topic of Connect workers: those among the settings of connectors and
 * tasks, and the key with which workers sign requests. That topic can have any name, so it is
 * recognised by its records.
 */
import type { ConsumerRecord } from '@odradek/client';
import { isSecretSetting } from '@odradek/world/text';
import * as z from 'zod/mini';
import { HIDDEN } from './mask.ts';

const NODE_CONFIG_TOPIC = '_connect-configs';
const keyStart = /^(?:connector-|task-|session-key$)/;
const keyInitials = [...Buffer.from('cts')];
const KEY_START_BYTES = 'session-key'.length + 1;
/** The topic does not say which settings a plugin declares as passwords. These names usually are. */
const passwordName =
  /credential|passphrase|(api|account|private)[._-]?key|(^|\.)(headers|pass|pwd|(connection|proxy|redis)\.ur[il])$/i;
const settings = z.strictObject({ properties: z.record(z.string(), z.unknown()) });
const sessionKey = z.looseObject({ key: z.string(), 'creation-timestamp': z.number() });

/** The value to show instead of the record's; `undefined` if it has no secrets. */
export function withoutSecrets(
  topic: string,
  { key, value }: Pick<ConsumerRecord, 'key' | 'value'>,
): Buffer | undefined {
  // This runs for every record of a search, and comparing one byte is faster than making a string.
  if (!key || !value || !keyInitials.includes(key[0] ?? 0)) return undefined;
  if (!keyStart.test(key.toString('latin1', 0, KEY_START_BYTES))) return undefined;
  const json = jsonIn(value);
  const session = sessionKey.safeParse(json).data;
  if (session) return bytesOf({ ...session, key: HIDDEN });
  const properties = settings.safeParse(json).data?.properties;
  if (!properties) return topic === NODE_CONFIG_TOPIC ? Buffer.from(HIDDEN) : undefined;
  const secrets = Object.entries(properties)
    .filter(
      ([name, each]) => passwordName.test(name) || isSecretSetting(name, JSON.stringify(each)),
    )
    .map(([name]) => [name, HIDDEN]);
  if (secrets.length === 0) return undefined;
  return bytesOf({ properties: { ...properties, ...Object.fromEntries(secrets) } });
}

function jsonIn(value: Buffer): unknown {
  try {
    return JSON.parse(value.toString());
  } catch {
    return undefined;
  }
}

function bytesOf(json: object): Buffer {
  return Buffer.from(JSON.stringify(json));
}
