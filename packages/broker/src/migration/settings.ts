/** Runs the checks of a node's start on its settings, without opening a port or a log directory. */
import type { Report, ReportFields, World } from '@odradek/world';
import { BrokerValues } from '../config/broker-values.ts';
import { classFaults } from '../config/classes.ts';
import { ConfigError } from '../config/config-error.ts';
import { NodeConfig } from '../config/node-config.ts';
import { configuredAuthorizer } from '../security/authorization.ts';
import { Security, type SecurityParts } from '../security/security.ts';
import type { Difference } from './difference.ts';

/** Defaults of controllers that are not Kafka's. */
const defaults = [
  {
    setting: 'auto.replica.rebalance.enable',
    what: 'As the active controller, Odradek moves replicas by itself: to balance brokers, and off a broker that stays down.',
    kafkas: 'false',
  },
  {
    setting: 'broker.session.timeout.ms',
    what: 'As the active controller, Odradek fences a silent broker sooner.',
    kafkas: '9000',
  },
] as const;

/** `values` is missing if the settings cannot even be read. */
export async function trySettings(
  world: World,
  settings: ReadonlyMap<string, string>,
  parts: Omit<SecurityParts, 'config'>,
): Promise<{ differences: Difference[]; values: BrokerValues | undefined }> {
  const differences: Difference[] = [];
  let values: BrokerValues | undefined;
  try {
    values = new BrokerValues(settings);
    // A start ends at the first plugin. Without them, it shows what comes after.
    const rest = new Map(settings);
    for (const { error, settings: names } of classFaults(values)) {
      const remedy = `Remove ${names.join(' and ')}, and do without the plugin.`;
      differences.push({ effect: 'stops', what: error.message, remedy });
      for (const name of names) rest.delete(name);
    }
    const report = warningsTo(differences);
    const config = new NodeConfig(rest, report);
    values = config.static;
    const security = new Security({ ...world, report }, { ...parts, config });
    security.ofAll(values.endpoints);
    await security.checkMechanisms();
    configuredAuthorizer(values, report);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const remedy = "Correct this on the node's machine, and check again for what comes after it.";
    differences.push({ effect: 'stops', what: error.message, remedy });
  }
  return { differences: [...differences, ...otherDefaults(values)], values };
}

function otherDefaults(values: BrokerValues | undefined): Difference[] {
  if (values?.roles.includes('controller') !== true) return [];
  return defaults
    .filter(({ setting }) => !values.isSet(setting))
    .map(({ setting, what, kafkas }) => ({
      effect: 'differs',
      what,
      remedy: `To keep Kafka's behaviour, set ${setting}=${kafkas}.`,
    }));
}

function warningsTo(differences: Difference[]): Report {
  const warn = (message: string, fields: ReportFields = {}): void => {
    const details = Object.entries(fields).map(([name, value]) => ` ${name}=${String(value)}`);
    const remedy = 'The node would start, with this warning in its log.';
    differences.push({ effect: 'differs', what: message + details.join(''), remedy });
  };
  return { error: warn, warn, info: () => undefined, debug: () => undefined };
}
