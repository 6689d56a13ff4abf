/** Conditions for the values of single settings of brokers and topics, with Kafka's messages. */
import { type Validator, validator } from '@odradek/world/settings/validators';
import { invalidValue, shownValue } from '@odradek/world/settings/values';
import { isOffsetReset } from './offset-reset.ts';
import { parseBootstrapServer, parseMovedAddresses, parseVoters } from './quorum-addresses.ts';

export const topicFactors: Validator = validator('TOPIC:FACTOR,...', (name, value, type) => {
  if (Array.isArray(value) && value.every((entry) => /^[\w.-]+:[1-9]\d{0,3}$/.test(entry))) return;
  throw invalidValue(
    name,
    shownValue(type, value),
    'Each entry must be TOPIC:FACTOR, such as _schemas:3',
  );
});

export const topicRoles: Validator = validator('TOPIC:ROLE,...', (name, value, type) => {
  if (Array.isArray(value) && value.every((entry) => /^[\w.-]+:[a-z-]+$/.test(entry))) return;
  const advice = 'Each entry must be TOPIC:ROLE, such as _schemas:schemas';
  throw invalidValue(name, shownValue(type, value), advice);
});

export const gzipLevel: Validator = validator('[1,...,9] or -1', (name, value, type) => {
  if (typeof value !== 'number') throw invalidValue(name, null, 'Value must be non-null');
  if (value === -1 || (value >= 1 && value <= 9)) return;
  throw invalidValue(name, shownValue(type, value), 'Value must be between 1 and 9 or equal to -1');
});

const REPLICA_PAIRS = '[partitionId]:[brokerId],[partitionId]:[brokerId],...';

/** Throttled replicas: a list of pairs, or `*` for all. */
export const throttledReplicas: Validator = validator(REPLICA_PAIRS, (name, value, type) => {
  const entries = value !== null && typeof value === 'object' ? value : [];
  const trimmed = entries.map((entry) => entry.trim());
  if (trimmed.every((entry) => /^([0-9]+:[0-9]+)?$/.test(entry)) || trimmed.join('') === '*') {
    return;
  }
  const rule = "must be the literal '*' or a list of replicas in the following format";
  throw invalidValue(name, shownValue(type, value), `${name} ${rule}: ${REPLICA_PAIRS}`);
});

export const quorumVoters: Validator = validator('non-empty list', (name, value) => {
  if (value === null || typeof value !== 'object') throw invalidValue(name, null);
  parseVoters(value);
});

export const bootstrapServers: Validator = validator('non-empty list', (name, value) => {
  if (value === null || typeof value !== 'object') throw invalidValue(name, null);
  for (const entry of value) parseBootstrapServer(entry);
});

export const movedAddresses: Validator = validator('', (name, value) => {
  if (value === null || typeof value !== 'object') throw invalidValue(name, null);
  parseMovedAddresses(value);
});

export const shareOffsetReset: Validator = validator(
  '[latest, earliest, by_duration:PnDTnHnMn.nS]',
  (name, value, type) => {
    if (typeof value === 'string' && isOffsetReset(value)) return;
    const shown = shownValue(type, value);
    const format = "either 'earliest', 'latest' or of the format 'by_duration:<PnDTnHnMn.nS>'.";
    const reason = `Invalid value \`${shown}\` for configuration ${name}.`;
    throw invalidValue(name, shown, `${reason} The value must be ${format}`);
  },
);
