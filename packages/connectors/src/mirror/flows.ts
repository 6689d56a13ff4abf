/** `@odradek/connectors/mirror`: from MirrorMaker's `mm2.properties` to workers and their connectors. */
import {
  ConfigError,
  type Properties,
  parseConfig,
  type SourceConnector,
  setting,
} from '@odradek/connect';
import { mirrorCheckpoint } from './checkpoint.ts';
import { mirrorHeartbeat } from './heartbeat.ts';
import { mirrorSource } from './source.ts';

export { checkDifferent } from './clusters.ts';

const BYTES = 'org.apache.kafka.connect.converters.ByteArrayConverter';
const ofClient =
  /^(bootstrap\.servers|connections\.max\.idle\.ms|metadata\.max\.age\.ms|security\.protocol|ssl\.|sasl\.)/;
const ofWorker =
  /^((config|offset|status)\.storage\.|internal\.topics\.|offset\.flush\.|exactly\.once\.source\.|producer\.|scheduled\.rebalance\.|config\.providers)/;

export const mirrorConnectors: readonly SourceConnector[] = [
  mirrorSource,
  mirrorCheckpoint,
  mirrorHeartbeat,
];

/** One direction. Its worker keeps its state in the target, under the names that Java uses. */
export interface Flow {
  readonly name: string;
  /** Otherwise it only writes heartbeats. */
  readonly isEnabled: boolean;
  /** The client settings of the two clusters. */
  readonly source: Properties;
  readonly target: Properties;
  readonly worker: Properties;
  readonly connectors: ReadonlyMap<string, Properties>;
}

/** Throws `ConfigError`. */
export function mirrorFlows(properties: Properties): readonly Flow[] {
  const { clusters } = parseConfig(
    { clusters: setting.list('The names of the clusters.') },
    properties,
  );
  const shared = only(
    properties,
    (name) => !name.includes('->') && !clusters.some((cluster) => name.startsWith(`${cluster}.`)),
  );
  const flows = clusters.flatMap((source) =>
    clusters.flatMap((target) =>
      source === target ? [] : flowOf(source, target, shared, properties),
    ),
  );
  if (!flows.some(({ isEnabled }) => isEnabled))
    throw new ConfigError(
      `nothing is mirrored: add a line such as ${clusters.slice(0, 2).join('->')}.enabled=true`,
    );
  return flows;
}

function flowOf(source: string, target: string, shared: Properties, all: Properties): Flow[] {
  const name = `${source}->${target}`;
  const own: Properties = {
    enabled: 'false',
    ...only(shared, (each) => !ofClient.test(each)),
    ...under(all, `${name}.`),
  };
  const isEnabled = own['enabled']?.toLowerCase() === 'true';
  if (!isEnabled && own['emit.heartbeats.enabled']?.toLowerCase() === 'false') return [];
  const sides = Object.entries({ source, target }).flatMap(([side, alias]) => {
    if (!(`${alias}.bootstrap.servers` in all))
      throw new ConfigError(`${alias}.bootstrap.servers is missing`);
    const cluster = {
      ...only(shared, (each) => ofClient.test(each)),
      ...under(all, `${alias}.`),
      alias,
    };
    return Object.entries(cluster).map(([each, value]) => [
      each.startsWith('consumer.') ? `${side}.${each}` : `${side}.cluster.${each}`,
      value,
    ]);
  });
  const worker = {
    'group.id': `${source}-mm2`,
    'config.storage.topic': `mm2-configs.${source}.internal`,
    'offset.storage.topic': `mm2-offsets.${source}.internal`,
    'status.storage.topic': `mm2-status.${source}.internal`,
    'key.converter': BYTES,
    'value.converter': BYTES,
    'header.converter': BYTES,
    // So that only `max.message.bytes` of a copy limits its records.
    'producer.max.request.size': String(64 * 1024 * 1024),
    ...only(
      { ...shared, ...under(all, `${target}.`) },
      (each) => ofClient.test(each) || ofWorker.test(each),
    ),
  };
  const connectors = mirrorConnectors.map((plugin): [string, Properties] => [
    plugin.name.replace(/.*\./, ''),
    {
      ...Object.fromEntries(sides),
      ...only(own, (each) => each !== 'name'),
      'connector.class': plugin.name,
    },
  ]);
  for (const { settings } of mirrorConnectors)
    parseConfig(settings, { ...Object.fromEntries(sides), ...own });
  const clientOf = (alias: string): Properties =>
    only({ ...shared, ...under(all, `${alias}.`) }, (each) => ofClient.test(each));
  return [
    {
      name,
      isEnabled,
      source: clientOf(source),
      target: clientOf(target),
      worker,
      connectors: new Map(connectors),
    },
  ];
}

function only(properties: Properties, isWanted: (name: string) => boolean): Properties {
  return Object.fromEntries(Object.entries(properties).filter(([name]) => isWanted(name)));
}

function under(properties: Properties, prefix: string): Properties {
  return Object.fromEntries(
    Object.entries(properties).flatMap(([name, value]) =>
      name.startsWith(prefix) ? [[name.slice(prefix.length), value]] : [],
    ),
  );
}
