/** Checks a connector's configuration, and describes each setting as the REST API does. */

import { ConfigError } from '../data/errors.ts';
import { type AnyConnector, configure, refusedSettings } from '../plugin/configure.ts';
import type { SourceConnector } from '../plugin/connector.ts';
import type { Description } from '../plugin/description.ts';
import {
  checkConfig,
  type Properties,
  parseConfig,
  type Setting,
  type Settings,
  setting,
  splitList,
} from '../plugin/settings.ts';
import {
  conditionSettings,
  sinkSettings,
  sourceSettings,
  TASKS_MAX,
  topicGroupSettings,
} from './connector-settings.ts';
import { messageOf, under } from './properties.ts';
import type { Setup } from './setup.ts';
import { type UnknownSetting, unknownConnectorSettings } from './unknown-settings.ts';

export type Validation = ReturnType<Findings['result']>;

const CONNECTOR_CHECK_MS_MAX = 30_000;
const UNKNOWN_GROUP = 'Unknown';

/** Throws `ConfigError` if there is no such connector. */
export async function validate(
  setup: Setup,
  given: Properties,
  others: readonly Properties[] = [],
): Promise<Validation> {
  const className = given['connector.class'];
  if (className === undefined)
    throw new ConfigError('Connector config contains no connector type: set connector.class');
  const connector = setup.plugins.get(className, 'source', 'sink');
  const findings = new Findings(given, setup.variables.resolve(given));
  const isSource = connector.type === 'source';
  if (findings.check('Common', '', isSource ? sourceSettings : sinkSettings)) {
    if (isSource) checkSource(findings, setup, connector);
    else checkSink(findings);
  }
  if (Number(findings.properties['tasks.max']) > TASKS_MAX)
    findings.fault('tasks.max', `tasks.max must be at most ${TASKS_MAX}.`);
  checkStages(findings, setup);
  for (const [name, message] of setup.clients.faults(findings.properties))
    findings.fault(name, message);
  const isValid = findings.checkPlugin('Connector', '', connector);
  for (const each of unknownConnectorSettings(setup.plugins, connector, findings.properties))
    findings.unknown(each);
  if (isValid) await askConnector(findings, setup, connector, others);
  return findings.result(className);
}

/** Throws `ConfigError`, with the text by which tools recognize it. */
export function demandValid({ configs }: Validation): void {
  // A Java worker has no value for some settings.
  const errors = configs.flatMap(({ value }) => value?.errors ?? []);
  if (errors.length === 0) return;
  const lines = [
    `Connector configuration is invalid and contains the following ${errors.length} error(s):`,
    ...errors,
    'You can also find the above list of errors at the endpoint `/connector-plugins/{connectorType}/config/validate`',
  ];
  throw new ConfigError(lines.join('\n'));
}

export function definitionOf(
  name: string,
  definition: Setting,
  group: string | null = null,
  order = -1,
) {
  const required = definition.default === undefined;
  return {
    name,
    type: definition.type,
    required,
    default_value: definition.default ?? null,
    importance: required ? 'HIGH' : 'MEDIUM',
    documentation: definition.documentation,
    group,
    order_in_group: order,
    width: 'NONE',
    display_name: name,
    dependents: [],
  };
}

class Findings {
  readonly properties: Properties;
  readonly #given: Properties;
  readonly #entries = new Map<string, { group: string; definition: Setting; errors: string[] }>();

  constructor(given: Properties, resolved: Properties) {
    this.#given = given;
    this.properties = resolved;
  }

  /** Returns whether all is well. */
  check(group: string, prefix: string, settings: Settings): boolean {
    const named = Object.entries(settings).map(([name, each]) => [prefix + name, each] as const);
    for (const [name, definition] of named) this.#entryOf(name, group, definition);
    const faults = checkConfig(Object.fromEntries(named), this.properties);
    for (const [name, message] of faults) this.fault(name, message);
    return faults.size === 0;
  }

  checkPlugin(group: string, prefix: string, plugin: Description): boolean {
    const refused = refusedSettings(plugin, under(prefix, this.properties));
    for (const [name, message] of refused) this.fault(prefix + name, message);
    return this.check(group, prefix, plugin.settings) && refused.size === 0;
  }

  /** What `step` throws is a fault of this setting. */
  attempt(name: string, step: () => void): void {
    try {
      step();
    } catch (error) {
      this.fault(
        name,
        `Invalid value ${this.#given[name]} for configuration ${name}: ${messageOf(error)}`,
      );
    }
  }

  fault(name: string, message: string): void {
    // The value of a variable is a secret.
    const resolved = this.properties[name]?.trim();
    const shown = resolved ? message.replaceAll(resolved, () => this.#given[name] ?? '') : message;
    this.#entryOf(name, 'Common', setting.password('', null)).errors.push(shown);
  }

  /** Java's format has no warnings, so one is the documentation of a setting in a group of its own. */
  unknown({ name, message, isUnsafe }: UnknownSetting): void {
    const { errors } = this.#entryOf(name, UNKNOWN_GROUP, setting.string(message, null));
    if (isUnsafe) errors.push(message);
  }

  list(name: string): readonly string[] {
    return splitList(this.properties[name] ?? '');
  }

  result(className: string) {
    const entries = [...this.#entries];
    const configs = entries.map(([name, { group, definition, errors }], order) => {
      const text = this.#given[name] ?? definition.default ?? null;
      const value = definition.type === 'PASSWORD' && text !== null ? '[hidden]' : text;
      return {
        definition: definitionOf(name, definition, group, order),
        value: { name, value, recommended_values: definition.choices ?? [], errors, visible: true },
      };
    });
    return {
      name: className,
      error_count: entries.flatMap(([, { errors }]) => errors).length,
      groups: [...new Set(entries.map(([, { group }]) => group))],
      configs,
    };
  }

  #entryOf(name: string, group: string, definition: Setting) {
    const entry = this.#entries.get(name) ?? { group, definition, errors: [] };
    this.#entries.set(name, entry);
    return entry;
  }
}

function checkSource(
  findings: Findings,
  { config: worker }: Setup,
  { supportsExactlyOnce, definesTransactions }: SourceConnector,
): void {
  const config = parseConfig(sourceSettings, findings.properties);
  for (const group of ['default', ...config['topic.creation.groups']])
    findings.check('Topic Creation', `topic.creation.${group}.`, topicGroupSettings);
  if (config['transaction.boundary'] === 'connector' && !definesTransactions) {
    findings.fault(
      'transaction.boundary',
      'The connector does not define transaction boundaries: use poll or interval.',
    );
  }
  const name = 'exactly.once.support';
  if (config[name] !== 'required') return;
  if (worker['exactly.once.source.support'] !== 'enabled')
    findings.fault(name, 'This worker does not have exactly-once source support enabled.');
  if (!supportsExactlyOnce)
    findings.fault(name, 'The connector does not support exactly-once semantics.');
}

function checkSink(findings: Findings): void {
  const config = parseConfig(sinkSettings, findings.properties);
  const {
    topics,
    'topics.regex': pattern,
    'errors.deadletterqueue.topic.name': deadLetters,
  } = config;
  for (const name of ['topics', 'topics.regex']) {
    if (topics.length === 0 && pattern === null)
      findings.fault(name, 'Must configure one of topics or topics.regex');
    if (topics.length > 0 && pattern !== null)
      findings.fault(
        name,
        'topics and topics.regex are mutually exclusive options, but both are set.',
      );
  }
  if (deadLetters !== '' && (topics.includes(deadLetters) || pattern?.test(deadLetters))) {
    findings.fault(
      pattern === null ? 'topics' : 'topics.regex',
      `The connector may not read its own dead-letter topic ${deadLetters}.`,
    );
  }
}

function checkStages(findings: Findings, { plugins }: Setup): void {
  const { properties } = findings;
  for (const name of ['key.converter', 'value.converter', 'header.converter']) {
    const className = properties[name];
    if (className)
      findings.attempt(name, () =>
        findings.checkPlugin('Converters', `${name}.`, plugins.get(className, 'converter')),
      );
  }
  const checkNamed = (
    group: string,
    prefix: string,
    type: 'transformation' | 'predicate',
  ): void => {
    if (!findings.check(group, prefix, { type: setting.string(`The name of the ${type}.`) }))
      return;
    findings.attempt(`${prefix}type`, () => {
      const plugin = plugins.get(properties[`${prefix}type`] ?? '', type);
      if (findings.checkPlugin(group, prefix, plugin))
        plugin.create(configure(plugin, under(prefix, properties)));
    });
  };
  const predicates = findings.list('predicates');
  for (const alias of predicates)
    checkNamed(`Predicates: ${alias}`, `predicates.${alias}.`, 'predicate');
  for (const alias of findings.list('transforms')) {
    const prefix = `transforms.${alias}.`;
    checkNamed(`Transforms: ${alias}`, prefix, 'transformation');
    findings.check(`Transforms: ${alias}`, prefix, conditionSettings);
    const predicate = properties[`${prefix}predicate`]?.trim();
    if (predicate && !predicates.includes(predicate))
      findings.fault(
        `${prefix}predicate`,
        `The predicate ${predicate} is not listed in predicates.`,
      );
  }
}

async function askConnector(
  findings: Findings,
  { time }: Setup,
  connector: AnyConnector,
  others: readonly Properties[],
): Promise<void> {
  const { properties } = findings;
  const asking = new AbortController();
  const answer = Promise.resolve().then(() =>
    connector.validate?.(configure(connector, properties), {
      properties,
      others,
      signal: asking.signal,
    }),
  );
  const faults = (await time.endsWithin(CONNECTOR_CHECK_MS_MAX, answer))
    ? await answer.catch((error: unknown) => ({ 'connector.class': messageOf(error) }))
    : {
        'connector.class': `The connector's own checks took more than ${CONNECTOR_CHECK_MS_MAX} ms.`,
      };
  asking.abort();
  for (const [name, message] of Object.entries(faults ?? {}))
    findings.fault(name, message.includes(name) ? message : `${name}: ${message}`);
}
