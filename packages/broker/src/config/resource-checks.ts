/**
 * Rules between the settings of a group, or of a client metrics subscription.
 *
 * Spec: KIP-848, KIP-932, KIP-1071 (groups), KIP-714 (client metrics).
 */

import type { Definitions } from '@odradek/world/settings';
import { readValue } from '@odradek/world/settings/values';
import type { BrokerValues } from './broker-values.ts';
import { clientMetricsConfigs } from './client-metrics-configs.ts';
import { ConfigError } from './config-error.ts';
import { checkDistinctTags } from './group-checks.ts';
import type { GroupConfigName } from './group-configs.ts';
import { GroupValues, groupBounds, isGroupConfig, STREAMS_ASSIGNOR } from './group-values.ts';

/** Throws `ConfigError`. `existing` are the settings stored for the group before. */
export function checkGroupConfigs(
  broker: BrokerValues,
  configs: ReadonlyMap<string, string>,
  existing: ReadonlyMap<string, string>,
): void {
  for (const name of configs.keys()) {
    if (!isGroupConfig(name)) throw refusal(`Unknown group config name: ${name}`);
  }
  checkDistinctTags(configs, 'streams.rack.aware.assignment.tags');
  const values = new GroupValues(broker, configs);
  for (const name of Object.keys(groupBounds)) {
    if (isGroupConfig(name) && configs.has(name)) checkRange(broker, name, values);
  }
  const assignor = values.get('streams.assignor.name');
  if (assignor !== STREAMS_ASSIGNOR) {
    throw refusal(
      `streams.assignor.name '${assignor}' is not a registered task assignor. ` +
        `Registered assignors are: [${STREAMS_ASSIGNOR}].`,
    );
  }
  for (const kind of ['consumer', 'share', 'streams'] as const) {
    const session = `${kind}.session.timeout.ms` as const;
    const heartbeat = `${kind}.heartbeat.interval.ms` as const;
    if (Number(values.raw(session)) <= Number(values.raw(heartbeat))) {
      throw refusal(`${session} must be greater than ${heartbeat}`);
    }
  }
  const queue = 'errors.deadletterqueue.topic.name';
  // Odradek 0.3.0 accepted such a name, and a group that has one keeps it.
  if (values.get(queue).startsWith('__') && configs.get(queue) !== existing.get(queue))
    throw refusal(`${queue}: DLQ topic name must not start with '__'`);
}

function checkRange(broker: BrokerValues, name: GroupConfigName, values: GroupValues): void {
  if (values.raw(name) === values.get(name)) return;
  const { least, most } = groupBounds[name] ?? {};
  const [min, max] = [least, most].map((bound) => bound && Number(broker.get(bound)));
  if (min === undefined) throw refusal(`${name} must be less than or equal to ${max}`);
  if (max === undefined) throw refusal(`${name} must be greater than or equal to ${min}`);
  throw refusal(`${name} must be in the range ${min} to ${max} inclusive.`);
}

function refusal(message: string): ConfigError {
  return new ConfigError(message, 'configuration');
}

const metrics: Definitions = clientMetricsConfigs;
const intervalMs = { least: 100, most: 3_600_000 };
const matchable = new Set([
  'client_instance_id',
  'client_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
]);

/** Throws `ConfigError`. */
export function checkClientMetrics(
  subscription: string,
  configs: ReadonlyMap<string, string>,
): void {
  if (subscription === '') throw new ConfigError("Subscription name can't be empty", 'request');
  for (const [name, text] of configs) {
    const definition = metrics[name];
    if (definition === undefined) {
      throw new ConfigError(`Unknown client metrics configuration: ${name}`, 'request');
    }
    const { value } = readValue(name, definition, text);
    if (name === 'interval.ms') checkInterval(Number(value));
    if (name === 'match' && value !== null && typeof value === 'object') {
      for (const pattern of value) checkPattern(pattern);
    }
  }
}

function checkInterval(value: number): void {
  if (value >= intervalMs.least && value <= intervalMs.most) return;
  const rule = 'interval must be between 100 and 3600000 (1 hour)';
  throw new ConfigError(`Invalid value ${value} for interval.ms, ${rule}`, 'request');
}

function checkPattern(entry: string): void {
  const parts = entry.split('=');
  const [name = '', pattern = ''] = parts.map((part) => part.trim());
  if (parts.length === 2 && pattern !== '' && matchable.has(name) && isPattern(pattern)) return;
  throw new ConfigError(`Illegal client matching pattern: ${entry}`, 'configuration');
}

function isPattern(text: string): boolean {
  try {
    RegExp(text);
    return true;
  } catch {
    return false;
  }
}
