/** The variables of Kafka's container images that begin with `KAFKA_`, but are not settings of a node. */
import { bitnamiSecurity, isBitnamiSecurity, isForBitnami } from './bitnami.ts';
import { type Environment, type Surroundings, variableOf } from './environment.ts';
import { describesNewCluster } from './new-cluster.ts';
import { namesSecretFile } from './secret-files.ts';

/** Read elsewhere, or true of every node. */
const understood: ReadonlySet<string> = new Set([
  'KAFKA_VERSION',
  'KAFKA_OPTS',
  'KAFKA_LOG4J_ROOT_LOGLEVEL',
  'KAFKA_ENABLE_KRAFT',
]);

const ofJava =
  /^KAFKA_(?:(?:HEAP|LOG4J|JMX|JVM_PERFORMANCE|GC_LOG)_OPTS|LOG4J_LOGGERS|TOOLS_LOG4J_LOGLEVEL|JMX_(?:HOSTNAME|PORT))$/;

export interface Warning {
  readonly message: string;
  readonly fields: Readonly<Record<string, string>>;
}

export function isSetting(variable: string, environment: Environment): boolean {
  if (!variable.startsWith('KAFKA_') || understood.has(variable)) return false;
  if (ofJava.test(variable) || namesSecretFile(variable)) return false;
  // Without Bitnami's other variables nothing reads these, so they are reported as unknown.
  if (isBitnamiSecurity(variable)) return !isForBitnami(environment);
  return !describesNewCluster(variable);
}

/** What the operator probably expects to have an effect, or to be safe. */
export function variableWarnings(
  surroundings: Surroundings,
  settings: ReadonlyMap<string, string>,
): Warning[] {
  const { environment } = surroundings;
  const warnings: Warning[] = [];
  const names = Object.keys(environment).filter(
    (name) => (ofJava.test(name) || name === 'JMX_PORT') && variableOf(environment, name),
  );
  if (environment['KAFKA_OPTS']?.includes('-javaagent')) names.push('-javaagent in KAFKA_OPTS');
  if (names.length > 0) {
    const advice =
      'memory follows the limit of the container; metrics are at metrics.http.listener';
    const fields = { names: names.join(','), advice };
    warnings.push({ message: 'ignoring variables for the JVM', fields });
  }
  if (isForBitnami(environment) && bitnamiSecurity(surroundings, settings).hasDefaultPassword) {
    const advice =
      'set KAFKA_CLIENT_PASSWORDS, KAFKA_INTER_BROKER_PASSWORD and KAFKA_CONTROLLER_PASSWORD';
    warnings.push({ message: "a user has Bitnami's default password", fields: { advice } });
  }
  return warnings;
}
