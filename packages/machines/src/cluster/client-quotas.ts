/**
 * Client quotas: their records, whether a change is allowed, and which of them a filter finds.
 *
 * `machines/quotas` and the broker enforce them.
 *
 * Spec: KIP-546 (the APIs), KIP-599 (controller_mutation_rate), KIP-612 (connection_creation_rate).
 */
import { errorCode } from '@odradek/wire/errors';
import type { Decision, Immutable } from '../machine.ts';
import type { AlterClientQuotas, ClusterReplyOf, Outcome } from './commands.ts';
import type { ClusterEntry, ClusterEntryOf } from './entries.ts';
import { isIpAddress } from './ip-address.ts';
import { refusal, success } from './outcomes.ts';
import type { ClientQuota, ClusterState } from './state.ts';

type QuotaEntry = ClusterEntryOf<'clientQuotaRecord'>;
type Entity = QuotaEntry['entity'];
type State = Immutable<ClusterState>;

/** The quotas of users and clients, and whether they must be whole numbers. */
const userAndClientQuotas: ReadonlyMap<string, 'long' | 'double'> = new Map([
  ['producer_byte_rate', 'long'],
  ['consumer_byte_rate', 'long'],
  ['request_percentage', 'double'],
  ['controller_mutation_rate', 'double'],
]);
const ipQuotas: ReadonlyMap<string, 'int'> = new Map([['connection_creation_rate', 'int']]);

const INT_MAX = 2_147_483_647;
const LONG_MAX = 2 ** 63;
/** How far a value may be from a whole number. */
const FRACTION_MAX = 1e-6;

export function applyClientQuota(state: ClusterState, entry: QuotaEntry): void {
  const key = quotaKey(entry.entity);
  const quota = state.clientQuotas.get(key) ?? { entity: entry.entity, values: new Map() };
  if (entry.remove) quota.values.delete(entry.key);
  else quota.values.set(entry.key, entry.value);
  if (quota.values.size === 0) state.clientQuotas.delete(key);
  else state.clientQuotas.set(key, quota);
}

/** The key of an entity in `ClusterState.clientQuotas`, whatever the order of its parts. */
export function quotaKey(entity: Entity): string {
  const parts = entity.map(({ entityType, entityName }) => [entityType, entityName]);
  return JSON.stringify(parts.toSorted(([a], [b]) => ((a ?? '') < (b ?? '') ? -1 : 1)));
}

/** Each entity is changed as a whole or not at all; the reply names each once. */
export function alterClientQuotas(
  state: State,
  { alterations, validateOnly }: AlterClientQuotas,
): Decision<ClusterEntry, ClusterReplyOf<'alterClientQuotas'>> {
  const entries: ClusterEntry[] = [];
  const outcomes = new Map<string, Outcome & { readonly entity: Entity }>();
  for (const { entity: named, changes } of alterations) {
    // If a type is named twice the last name counts, as in Kafka's request class.
    const names = new Map(named.map(({ entityType, entityName }) => [entityType, entityName]));
    const entity = Array.from(names, ([entityType, entityName]) => ({ entityType, entityName }));
    const key = quotaKey(entity);
    const repeatedQuota = repeated(changes.map((change) => change.key));
    if (outcomes.has(key) || repeatedQuota !== undefined) {
      const reason = `Ignoring duplicate entity ${entityText(entity)}`;
      outcomes.set(key, { entity, ...refusal(errorCode.INVALID_REQUEST, reason) });
      continue;
    }
    const decided = alterEntity(state, entity, changes);
    if ('errorCode' in decided) {
      outcomes.set(key, { entity, ...decided });
      continue;
    }
    entries.push(...decided);
    outcomes.set(key, { entity, ...success });
  }
  return { entries: validateOnly ? [] : entries, reply: { entities: [...outcomes.values()] } };
}

function alterEntity(
  state: State,
  entity: Entity,
  changes: AlterClientQuotas['alterations'][number]['changes'],
): QuotaEntry[] | Outcome {
  const allowed = quotasOf(entity);
  if ('errorCode' in allowed) return allowed;
  const now = state.clientQuotas.get(quotaKey(entity))?.values;
  const entries: QuotaEntry[] = [];
  for (const { key, value } of changes) {
    if (value === null) {
      const removed = { type: 'clientQuotaRecord', entity, key, value: 0, remove: true } as const;
      if (now?.has(key) === true) entries.push(removed);
      continue;
    }
    const refused = valueRefusal(allowed, key, value);
    if (refused !== undefined) return refusal(errorCode.INVALID_REQUEST, refused);
    if (now?.get(key) === value) continue;
    entries.push({ type: 'clientQuotaRecord', entity, key, value, remove: false });
  }
  return entries;
}

/** The quotas that an entity may have, or why it is invalid. */
function quotasOf(entity: Entity): ReadonlyMap<string, 'int' | 'long' | 'double'> | Outcome {
  const invalid = (reason: string): Outcome => refusal(errorCode.INVALID_REQUEST, reason);
  if (entity.length === 0) return invalid('Invalid empty client quota entity');
  for (const { entityType, entityName } of entity) {
    if (entityType !== 'user' && entityType !== 'client-id' && entityType !== 'ip') {
      return invalid(`Unhandled client quota entity type: ${entityType}`);
    }
    if (entityName === '') return invalid(`Empty ${entityType} not supported`);
  }
  const ip = entity.find(({ entityType }) => entityType === 'ip');
  if (ip === undefined) return userAndClientQuotas;
  if (entity.length > 1) {
    return invalid(
      'Invalid quota entity combination, IP entity should' +
        'not be combined with User or ClientId',
    );
  }
  const { entityName } = ip;
  if (entityName !== null && !isIpAddress(entityName)) {
    return invalid(`${entityName} is not a valid IP or resolvable host.`);
  }
  return ipQuotas;
}

function valueRefusal(
  allowed: ReadonlyMap<string, 'int' | 'long' | 'double'>,
  key: string,
  value: number,
): string | undefined {
  const type = allowed.get(key);
  if (type === undefined) return `Invalid configuration key ${key}`;
  if (value <= 0) return `Quota ${key} must be greater than 0`;
  if (type === 'double') return undefined;
  if (value > (type === 'int' ? INT_MAX : LONG_MAX)) {
    return `Proposed value for ${key} is too large for ${type === 'int' ? 'an INT' : 'a LONG'}.`;
  }
  return Math.abs(value % 1) > FRACTION_MAX ? `${key} cannot be a fractional value.` : undefined;
}

/** One part of a filter: a type with this name, with the default (`null`), or with any (`any`). */
export interface QuotaFilter {
  readonly entityType: string;
  readonly name: string | null | { readonly any: true };
}

/** The entities that have all of these parts; with `strict`, and no others. */
export function* findClientQuotas(
  state: State,
  filters: readonly QuotaFilter[],
  { strict }: { readonly strict: boolean },
): Generator<Immutable<ClientQuota>> {
  for (const quota of state.clientQuotas.values()) {
    if (strict && quota.entity.length !== filters.length) continue;
    const matches = filters.every(({ entityType, name }) => {
      const part = quota.entity.find((candidate) => candidate.entityType === entityType);
      if (part === undefined) return false;
      return typeof name === 'object' && name !== null ? true : part.entityName === name;
    });
    if (matches) yield quota;
  }
}

function repeated(keys: readonly string[]): string | undefined {
  return keys.find((key, index) => keys.indexOf(key) !== index);
}

/** As Kafka shows it in errors. */
function entityText(entity: Entity): string {
  const parts = entity.map(({ entityType, entityName }) => `${entityType}=${entityName}`);
  return `ClientQuotaEntity(entries={${parts.join(', ')}})`;
}
