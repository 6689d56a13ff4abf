/** Finds the settings of a connector that nothing reads, and says which of them are unsafe to ignore. */
import { nearestName } from '@odradek/world/text';
import { type AnyConnector, matchesName } from '../plugin/configure.ts';
import type { Description } from '../plugin/description.ts';
import { type Properties, splitList } from '../plugin/settings.ts';
import { conditionSettings, sinkSettings, sourceSettings } from './connector-settings.ts';
import type { Plugins } from './plugins.ts';
import { under } from './properties.ts';

export interface UnknownSetting {
  readonly name: string;
  readonly message: string;
  /** It seems to be a filter, a mask or security, which the user would rely on. */
  readonly isUnsafe: boolean;
}

const converters = ['key.converter', 'value.converter', 'header.converter'];
/** Checked elsewhere, written by workers, or only for Java's and Confluent's runtime. */
const ofWorker = [
  ...converters.map((name) => `${name}.*`),
  ...['producer', 'consumer', 'admin'].map((role) => `${role}.override.*`),
  'transforms.*',
  'predicates.*',
  'topic.creation.*',
  'task.class',
  'config.action.reload',
  'connector.plugin.version',
  'confluent.license',
  'confluent.topic*',
];
const unsafeWords =
  /(white|black|allow|deny|block)list|include|exclude|filter|mask|truncate|redact|ssl|tls|sasl|auth|password|secret|token|credential|encrypt|kerberos|security/i;
/** Other passwords may ask for encryption, or be meant for the task's Kafka clients or converters. */
const loginPasswords = ['connection.password', 'database.password'];

export function unknownConnectorSettings(
  plugins: Plugins,
  connector: AnyConnector,
  properties: Properties,
): UnknownSetting[] {
  const ofConverter = (name: string): UnknownSetting[] => {
    const plugin = plugins.find(properties[name] ?? '', 'converter');
    return plugin ? unknownTo(plugin, `${name}.`, properties, ['plugin.version']) : [];
  };
  return [
    ...unknownToConnector(connector, properties),
    ...converters.flatMap(ofConverter),
    ...ofNamed(plugins, properties, 'transforms'),
    ...ofNamed(plugins, properties, 'predicates'),
  ];
}

/** Without the settings of its converters and transforms. */
export function unknownToConnector(
  connector: AnyConnector,
  properties: Properties,
): UnknownSetting[] {
  const common = Object.keys(connector.type === 'source' ? sourceSettings : sinkSettings);
  return unknownTo(connector, '', properties, [...common, ...ofWorker]);
}

function ofNamed(
  plugins: Plugins,
  properties: Properties,
  list: 'transforms' | 'predicates',
): UnknownSetting[] {
  const prefixes = splitList(properties[list] ?? '').map((alias) => `${list}.${alias}.`);
  const unlisted = Object.keys(properties)
    .filter(
      (name) => name.startsWith(`${list}.`) && !prefixes.some((each) => name.startsWith(each)),
    )
    .map((name) => {
      const message = `${name} has no effect: ${name.split('.')[1]} is not listed in ${list}.`;
      return { name, message, isUnsafe: false };
    });
  const known = ['type', 'plugin.version', ...Object.keys(conditionSettings)];
  const listed = prefixes.flatMap((prefix) => {
    const type = list === 'transforms' ? 'transformation' : 'predicate';
    const plugin = plugins.find(properties[`${prefix}type`] ?? '', type);
    return plugin ? unknownTo(plugin, prefix, properties, known) : [];
  });
  return [...unlisted, ...listed];
}

function unknownTo(
  plugin: Description,
  prefix: string,
  properties: Properties,
  further: readonly string[],
): UnknownSetting[] {
  const { settings, unsupported = {}, otherSettings } = plugin;
  const own = [...Object.keys(settings), ...further];
  const known = [...own, ...Object.keys(unsupported), ...(otherSettings ?? [])];
  return Object.keys(under(prefix, properties))
    .filter((name) => !known.some((pattern) => matchesName(pattern, name)))
    .map((name) => {
      const nearest = nearestName(name, own);
      const isIdleLogin = plugin.opensNoConnection === true && loginPasswords.includes(name);
      // Without the list, the plugin may read the setting from its properties.
      const isUnsafe =
        otherSettings !== undefined && !isIdleLogin && unsafeWords.test(`${name} ${nearest ?? ''}`);
      const effect = isUnsafe ? ', and it looks like a filter, a mask or security' : '';
      const advice = nearest === undefined ? 'Remove it.' : `Did you mean ${prefix}${nearest}?`;
      const message = `${prefix}${name} is not a setting of ${plugin.name}${effect}. ${advice}`;
      return { name: prefix + name, message, isUnsafe };
    });
}
