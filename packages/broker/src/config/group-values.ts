/**
 * The settings of one group. Its own values take precedence over those of the broker, but are limited to
 * the range that the broker allows now, which may have changed since they were set.
 *
 * Spec: KIP-848, KIP-932, KIP-1071.
 */

import {
  type ConfigValue,
  type Definitions,
  required,
  type ValueOf,
} from '@odradek/world/settings';
import { type ReadValue, readValues, valueText } from '@odradek/world/settings/values';
import type { BrokerConfigName } from './broker-configs/all.ts';
import type { BrokerValues } from './broker-values.ts';
import { type GroupConfigName, groupConfigs } from './group-configs.ts';
import { groupToBroker } from './synonyms.ts';

type GroupConfigs = typeof groupConfigs;
const definitions: Definitions = groupConfigs;

/** The short name of every class that `group.streams.assignors` accepts. */
export const STREAMS_ASSIGNOR = 'sticky';

export class GroupValues {
  readonly #broker: BrokerValues;
  readonly #own: ReadonlyMap<string, ReadValue>;

  /** Throws `ConfigError`. Ignores names that are not group settings. */
  constructor(broker: BrokerValues, overrides: ReadonlyMap<string, string>) {
    this.#broker = broker;
    this.#own = readValues(definitions, overrides);
  }

  /** The effective value, limited to the broker's range. */
  get<Name extends GroupConfigName>(name: Name): ValueOf<GroupConfigs[Name]> {
    const value = this.#value(name);
    const bounded = typeof value === 'number' ? this.#withinBounds(name, value) : value;
    // All sources have the type of the definition; a test checks that of the broker settings.
    return bounded as ValueOf<GroupConfigs[Name]>;
  }

  /** The value in DescribeConfigs, which is not limited. */
  shownText(name: string): string | null {
    const own = this.#own.get(name);
    if (own !== undefined) return own.text;
    const type = definitions[name]?.type;
    return type === undefined || !isGroupConfig(name) ? null : valueText(type, this.#value(name));
  }

  /** The value without limits, to check an alteration. */
  raw(name: GroupConfigName): ConfigValue {
    return this.#value(name);
  }

  #value(name: GroupConfigName): ConfigValue {
    const own = this.#own.get(name);
    if (own !== undefined) return own.value;
    if (name === 'streams.assignor.name') return STREAMS_ASSIGNOR;
    const brokerName = groupToBroker[name];
    if (brokerName !== undefined) return this.#broker.get(brokerName);
    const fallback = groupConfigs[name].default;
    return fallback === required ? null : fallback;
  }

  #withinBounds(name: GroupConfigName, value: number): number {
    const { least, most } = groupBounds[name] ?? {};
    const min = least === undefined ? undefined : this.#broker.get(least);
    const max = most === undefined ? undefined : this.#broker.get(most);
    const raised = typeof min === 'number' ? Math.max(min, value) : value;
    return typeof max === 'number' ? Math.min(max, raised) : raised;
  }
}

export function isGroupConfig(name: string): name is GroupConfigName {
  return Object.hasOwn(groupConfigs, name);
}

interface GroupBound {
  readonly least?: BrokerConfigName;
  readonly most?: BrokerConfigName;
}

/** The broker settings with the range of each group setting. */
export const groupBounds: Readonly<Partial<Record<GroupConfigName, GroupBound>>> = {
  'consumer.heartbeat.interval.ms': {
    least: 'group.consumer.min.heartbeat.interval.ms',
    most: 'group.consumer.max.heartbeat.interval.ms',
  },
  'consumer.session.timeout.ms': {
    least: 'group.consumer.min.session.timeout.ms',
    most: 'group.consumer.max.session.timeout.ms',
  },
  'consumer.assignment.interval.ms': {
    least: 'group.consumer.min.assignment.interval.ms',
    most: 'group.consumer.max.assignment.interval.ms',
  },
  'share.heartbeat.interval.ms': {
    least: 'group.share.min.heartbeat.interval.ms',
    most: 'group.share.max.heartbeat.interval.ms',
  },
  'share.session.timeout.ms': {
    least: 'group.share.min.session.timeout.ms',
    most: 'group.share.max.session.timeout.ms',
  },
  'share.record.lock.duration.ms': {
    least: 'group.share.min.record.lock.duration.ms',
    most: 'group.share.max.record.lock.duration.ms',
  },
  'share.delivery.count.limit': {
    least: 'group.share.min.delivery.count.limit',
    most: 'group.share.max.delivery.count.limit',
  },
  'share.partition.max.record.locks': {
    least: 'group.share.min.partition.max.record.locks',
    most: 'group.share.max.partition.max.record.locks',
  },
  'share.assignment.interval.ms': {
    least: 'group.share.min.assignment.interval.ms',
    most: 'group.share.max.assignment.interval.ms',
  },
  'streams.heartbeat.interval.ms': {
    least: 'group.streams.min.heartbeat.interval.ms',
    most: 'group.streams.max.heartbeat.interval.ms',
  },
  'streams.session.timeout.ms': {
    least: 'group.streams.min.session.timeout.ms',
    most: 'group.streams.max.session.timeout.ms',
  },
  'streams.num.standby.replicas': { most: 'group.streams.max.standby.replicas' },
  'streams.assignment.interval.ms': {
    least: 'group.streams.min.assignment.interval.ms',
    most: 'group.streams.max.assignment.interval.ms',
  },
  'streams.task.offset.interval.ms': { least: 'group.streams.min.task.offset.interval.ms' },
  'streams.num.warmup.replicas': { most: 'group.streams.max.warmup.replicas' },
};
