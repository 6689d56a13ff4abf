/** Judges the settings that were changed while a Kafka cluster ran. */
import { some } from '@odradek/world/text';
import type { BrokerValues } from '../config/broker-values.ts';
import { classError, unknownClasses } from '../config/classes.ts';
import { ConfigError } from '../config/config-error.ts';
import { type DynamicLevel, effective } from '../config/dynamic.ts';
import { groupConfigs } from '../config/group-configs.ts';
import { GroupValues, isGroupConfig } from '../config/group-values.ts';
import { unknownSettings } from '../config/sources.ts';
import { checkTopicConfigs } from '../config/topic-checks.ts';
import { type Difference, MIRROR } from './difference.ts';

type Settings = ReadonlyMap<string, string>;
type Stored = Readonly<
  Record<DynamicLevel, Settings> & Record<'topics' | 'groups', ReadonlyMap<string, Settings>>
>;

interface Ignored {
  readonly reason: string | undefined;
  readonly where: string;
}

const levels = ['default', 'broker'] as const;

export function storedDifferences(values: BrokerValues, stored: Stored): Difference[] {
  const ignored = Map.groupBy(ignoredSettings(values, stored), ({ reason }) => reason);
  ignored.delete(undefined);
  return [
    ...classes(values, stored),
    ...tieredTopics(stored),
    ...Array.from(
      ignored,
      ([reason, places]): Difference => ({
        effect: 'differs',
        what: `A stored setting of ${some(places.map(({ where }) => where))} would have no effect. ${reason}`,
        remedy: 'Do without it. It stays stored, for a roll back.',
      }),
    ),
  ];
}

function classes(values: BrokerValues, stored: Stored): Difference[] {
  return levels
    .flatMap((level) => [...unknownClasses(values, stored[level])])
    .map(({ error, settings }) => ({
      effect: 'stops',
      what: error.message,
      remedy: `Delete ${settings.join(' and ')} with kafka-configs.sh, and do without the plugin.`,
    }));
}

function tieredTopics({ topics }: Stored): Difference[] {
  const tiered = [...topics.keys()].filter(
    (topic) => topics.get(topic)?.get('remote.storage.enable')?.toLowerCase() === 'true',
  );
  if (tiered.length === 0) return [];
  const what = `Odradek cannot read what Kafka's tiered storage has uploaded of ${some(tiered)}.`;
  const remedy = `To keep those records, ${MIRROR}. To give them up, set remote.storage.enable=false and remote.log.delete.on.disable=true.`;
  return [{ effect: 'stops', what, remedy }];
}

function* ignoredSettings(values: BrokerValues, stored: Stored): Generator<Ignored> {
  for (const level of levels) {
    const where = level === 'default' ? 'all brokers' : `broker ${values.nodeId}`;
    const rest = new Map([...stored[level]].filter((each) => classError(...each) === undefined));
    for (const name of unknownSettings(rest)) yield { reason: `Unknown setting: ${name}`, where };
    for (const { reason } of effective(rest, level).dropped) yield { reason, where };
  }
  for (const [where, settings] of stored.topics) {
    for (const each of settings) {
      if (each[0].startsWith('remote.')) continue;
      yield { reason: faultOf(() => checkTopicConfigs(values, new Map([each]), new Map())), where };
    }
  }
  for (const [group, settings] of stored.groups) {
    for (const [name, text] of settings)
      yield { reason: groupFault(values, name, text), where: `the group ${group}` };
  }
}

function groupFault(values: BrokerValues, name: string, text: string): string | undefined {
  if (!isGroupConfig(name)) return `Unknown setting: ${name}`;
  const { noEffect } = groupConfigs[name];
  if (noEffect !== undefined) return `${name}: ${noEffect}`;
  return faultOf(() => new GroupValues(values, new Map([[name, text]])));
}

function faultOf(check: () => unknown): string | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    if (error instanceof ConfigError) return error.message;
    throw error;
  }
}
