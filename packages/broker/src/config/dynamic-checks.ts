/**
 * Further rules for changes of a running broker: the number of threads can at most double or halve, and
 * listeners cannot change settings that are fixed while they are open.
 *
 * Spec: KIP-226.
 */

import { invalidValue } from '@odradek/world/settings/values';
import type { BrokerConfigName } from './broker-configs/all.ts';
import { saslConfigs } from './broker-configs/sasl.ts';
import { tlsConfigs } from './broker-configs/tls.ts';
import type { BrokerValues } from './broker-values.ts';
import { ConfigError } from './config-error.ts';
import { dynamicSecurity, isDynamic } from './dynamic.ts';
import { listenerPrefix } from './listeners.ts';
import { checkCopyLag, checkLocalRetention } from './topic-checks.ts';

const threads = [
  'num.io.threads',
  'num.replica.fetchers',
  'num.recovery.threads.per.data.dir',
  'background.threads',
  'num.network.threads',
  'remote.log.reader.threads',
  'remote.log.manager.copier.thread.pool.size',
  'remote.log.manager.expiration.thread.pool.size',
  'remote.log.manager.follower.thread.pool.size',
] as const satisfies readonly BrokerConfigName[];

/** Settings of a listener that can change while it is open. */
const changeable: ReadonlySet<string> = new Set([
  'max.connections',
  'max.connection.creation.rate',
  'num.network.threads',
]);

interface ConfigChange {
  /** The settings at the start of the node. */
  readonly file: BrokerValues;
  readonly before: BrokerValues;
  readonly after: BrokerValues;
}

/** Throws `ConfigError`. */
export function checkChange(change: ConfigChange): void {
  const { before, after } = change;
  try {
    for (const name of threads) checkThreads(name, before.get(name), after.get(name));
    checkRetention(before, after);
    checkConnections(before, after);
    checkListenerChange(change);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    // Kafka's clients get the cause in this form, and some search for its words.
    const cause = `org.apache.kafka.common.config.ConfigException: ${error.message}`;
    throw invalidValue('Invalid dynamic configuration', cause);
  }
}

function checkThreads(name: string, before: number, after: number): void {
  if (before === after) return;
  const failed = `Dynamic thread count update validation failed for ${name}=${after}`;
  if (after < Math.trunc(before / 2)) {
    throw new ConfigError(`${failed}, value should be at least half the current value ${before}`);
  }
  if (after > before * 2) {
    const rule = `value should not be greater than double the current value ${before}`;
    throw new ConfigError(`${failed}, ${rule}`);
  }
}

function checkRetention(before: BrokerValues, after: BrokerValues): void {
  for (const unit of ['ms', 'bytes'] as const) {
    const [name, lagName] = [`log.local.retention.${unit}`, `log.remote.copy.lag.${unit}`] as const;
    const read = (values: BrokerValues): { local: number; total: number; lag: number } => ({
      local: values.get(name),
      total: unit === 'ms' ? values.logRetentionMs : values.get('log.retention.bytes'),
      lag: values.get(lagName),
    });
    const [old, { local, total, lag }] = [read(before), read(after)];
    if (local === old.local && total === old.total && lag === old.lag) continue;
    const retention = { name, local, totalName: `log.retention.${unit}`, total };
    checkLocalRetention(retention);
    checkCopyLag(lagName, lag, retention);
  }
}

/** A listener without any connections could not receive the request to allow some again. */
function checkConnections(before: BrokerValues, after: BrokerValues): void {
  for (const name of ['max.connections', 'max.connection.creation.rate'] as const) {
    for (const { name: listener } of after.brokerEndpoints) {
      const limit = after.getFor(listener, name);
      if (limit > 0 || limit === before.getFor(listener, name)) continue;
      throw new ConfigError(`Invalid ${name} ${limit}`);
    }
  }
}

/** The settings that affect how listeners are opened; if one changes, all listeners are checked. */
const opening: ReadonlySet<string> = new Set([
  'listeners',
  'listener.security.protocol.map',
  'principal.builder.class',
  ...changeable,
  ...Object.keys({ ...tlsConfigs, ...saslConfigs }).filter(isDynamic),
]);

function checkListenerChange({ file, before, after }: ConfigChange): void {
  const isSame = (name: string): boolean => before.texts.get(name) === after.texts.get(name);
  if ([...opening].every(isSame)) return;
  const names = after.endpoints.map(({ name }) => name);
  const advertised = before.advertisedBrokerEndpoints.map(({ name }) => name);
  if (!advertised.every((name) => names.includes(name))) {
    const rule = `must be a subset of listeners '${shownSet(names)}'`;
    throw new ConfigError(`Advertised listeners '${shownSet(advertised)}' ${rule}`);
  }
  for (const { name, protocol } of after.endpoints) {
    const old = before.endpoints.find((endpoint) => endpoint.name === name);
    if (old === undefined) continue;
    // Compared with the file, because the open listener ignores what was stored since.
    if (fixedOf(file, name) !== fixedOf(after, name)) {
      throw new ConfigError(
        `Configs cannot be updated dynamically for existing listener ListenerName(${name}), ` +
          'restart broker or create a new listener for update',
      );
    }
    if (old.protocol !== protocol) {
      const rule = 'Security protocol cannot be updated for existing listener';
      throw new ConfigError(`${rule} ListenerName(${name})`);
    }
  }
}

function shownSet(names: readonly string[]): string {
  return `Set(${names.map((name) => `ListenerName(${name})`).join(', ')})`;
}

/** All settings of a listener that are fixed while it is open, as one text for comparison. */
function fixedOf(values: BrokerValues, listener: string): string {
  const prefix = listenerPrefix(listener);
  return [...values.texts]
    .filter(([name]) => name.startsWith(prefix))
    .map(([name, text]) => [name.slice(prefix.length), text] as const)
    .filter(([name]) => !dynamicSecurity.has(name) && !changeable.has(name))
    .map(([name, text]) => `${name}=${text}`)
    .sort()
    .join('\n');
}
