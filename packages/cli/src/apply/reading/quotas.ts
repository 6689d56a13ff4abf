/** The `quotas` of a resource file. They are checked here, since the client cannot only validate them. */

import { isIP } from 'node:net';
import type { QuotaEntityType } from '@odradek/client';
import { DEFAULT_ENTITY, entityText } from '@odradek/operations/apply';
import type { Fields } from './fields.ts';
import type { Quota } from './resources.ts';

const entityKeys = [
  ['user', 'user'],
  ['clientId', 'client-id'],
  ['ip', 'ip'],
] as const;
const fractional = ['request_percentage', 'controller_mutation_rate'];
const ofClients = ['producer_byte_rate', 'consumer_byte_rate', ...fractional];
const ofAddresses = ['connection_creation_rate'];

export function readQuotas(document: Fields): Quota[] {
  return document.list('quotas', 'a quota', ['user', 'clientId', 'ip', 'configs']).map((fields) => {
    const entity: Partial<Record<QuotaEntityType, string | null>> = {};
    for (const [key, type] of entityKeys) {
      const name = fields.text(key);
      if (name === '*') fields.refuse(`* is no pattern here: write ${DEFAULT_ENTITY}`, key);
      if (name !== undefined) entity[type] = name === DEFAULT_ENTITY ? null : name;
    }
    if (fields.has('ip') === (fields.has('user') || fields.has('clientId')))
      fields.refuse('a quota needs user, clientId or both, or else ip');
    if (typeof entity.ip === 'string' && isIP(entity.ip) === 0)
      fields.refuse(`${entity.ip} is not an IP address or ${DEFAULT_ENTITY}`, 'ip');
    const configs = fields.mapping('configs', fields.has('ip') ? ofAddresses : ofClients);
    if (configs.keys.length === 0)
      fields.refuse('a quota needs configs, such as producer_byte_rate');
    const values = Object.fromEntries(configs.keys.map((key) => [key, limitOf(configs, key) ?? 0]));
    return { name: entityText(entity), place: fields.place(), entity, values };
  });
}

function limitOf(configs: Fields, key: string): number | undefined {
  if (ofAddresses.includes(key)) return configs.integer(key, 1);
  if (!fractional.includes(key)) return configs.integer(key, 1, Number.MAX_SAFE_INTEGER);
  const text = configs.text(key);
  if (text === undefined) return undefined;
  if (/^\d+(\.\d+)?$/.test(text) && Number(text) > 0) return Number(text);
  return configs.refuse(`${key} must be a number above 0, such as 12.5, not ${text}`, key);
}
