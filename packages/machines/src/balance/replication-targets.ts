/**
 * Which topics are internal, and how many replicas each should have. The controller and the command
 * line both derive that from the settings of the brokers.
 *
 * The highest factor that is set on a broker applies; then the one that a service has declared; then
 * the default.
 */
import { AUDIT_TOPIC, REMOTE_METADATA_TOPIC } from '../cluster/topic-names.ts';

export interface ReplicationTarget {
  readonly factor: number;
  /** The setting of the brokers that changes it. */
  readonly setting: string;
  readonly isDefault: boolean;
}

/** A list of `topic:factor`, to which registries and Connect workers add their topics. */
export const DECLARED_FACTORS = 'internal.topic.replication.factors';
/** The factors that a node with several processes has lowered to 1, since it seemed to be alone. */
const LOWERED_FACTORS = 'num.processes.lowered.factors';
const PROCESSES = 'num.processes';
const DEFAULT_FACTOR = 3;
const SCHEMAS_TOPIC = 'schema.registry.topic';
const SCHEMAS_FACTOR = 'schema.registry.topic.replication.factor';
const WORKER_CONFIG = 'connect.worker.config';
const workerTopics = ['_connect-configs', '_connect-offsets', '_connect-status'];
const factorSettings = {
  __consumer_offsets: 'offsets.topic.replication.factor',
  __transaction_state: 'transaction.state.log.replication.factor',
  __share_group_state: 'share.coordinator.state.topic.replication.factor',
  [AUDIT_TOPIC]: 'audit.log.topic.replication.factor',
  [REMOTE_METADATA_TOPIC]: 'rlmm.config.remote.log.metadata.topic.replication.factor',
};

/** The settings that `replicationTargets` reads from each broker. None changes while it runs. */
export const replicationSettings: readonly string[] = [
  ...Object.values(factorSettings),
  SCHEMAS_TOPIC,
  SCHEMAS_FACTOR,
  WORKER_CONFIG,
  PROCESSES,
  LOWERED_FACTORS,
];

/** By topic, whether it exists or not. `brokers` has the values that are set, without defaults. */
export function replicationTargets(
  brokers: readonly ReadonlyMap<string, string>[],
  declared: readonly string[],
): ReadonlyMap<string, ReplicationTarget> {
  const valuesOf = (name: string) => brokers.flatMap((each) => each.get(name)?.trim() ?? []);
  const settings = new Map(Object.entries(factorSettings));
  const schemas = valuesOf(SCHEMAS_TOPIC);
  for (const topic of schemas.length > 0 ? schemas : ['_schemas'])
    settings.set(topic, SCHEMAS_FACTOR);

  const targets = new Map<string, ReplicationTarget>();
  const byDefault = { factor: DEFAULT_FACTOR, isDefault: true };
  for (const [topic, setting] of settings) targets.set(topic, { ...byDefault, setting });
  // Only the worker knows what its own file says.
  if (valuesOf(WORKER_CONFIG).length === 0) {
    for (const topic of workerTopics)
      targets.set(topic, { ...byDefault, setting: DECLARED_FACTORS });
  }
  for (const entry of declared) {
    const [topic = '', count] = entry.trim().split(':');
    const factor = Number(count);
    if (!(factor >= 1) || targets.get(topic)?.factor === factor) continue;
    targets.set(topic, { factor, setting: DECLARED_FACTORS, isDefault: factor === DEFAULT_FACTOR });
  }
  for (const [topic, setting] of settings) {
    const isOutgrown = (each: ReadonlyMap<string, string>): boolean =>
      brokers.length > Number(each.get(PROCESSES)) &&
      each.get(LOWERED_FACTORS)?.split(',').includes(setting) === true;
    const chosen = brokers.flatMap((each) => (isOutgrown(each) ? [] : (each.get(setting) ?? [])));
    const factor = Math.max(...chosen.map(Number));
    if (factor >= 1) targets.set(topic, { factor, setting, isDefault: false });
    else if (brokers.some(isOutgrown)) targets.set(topic, { ...byDefault, setting });
  }
  return targets;
}
