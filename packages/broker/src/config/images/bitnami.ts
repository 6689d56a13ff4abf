/**
 * Bitnami's image has `KAFKA_CFG_` before each setting, and variables of its own for users and
 * certificates, from which it derives the settings of SASL and TLS listeners.
 */
import { splitList } from '@odradek/world/settings';
import { ConfigError } from '../config-error.ts';
import { listenerPrefix, PROTOCOL_MAP_NAME, readPairs } from '../listeners.ts';
import { type Environment, type Surroundings, variableOf, variableOrFile } from './environment.ts';

export const BITNAMI_PREFIX = 'KAFKA_CFG_';
const BITNAMI_PASSWORD = 'bitnami';

/** Where users mount files. The image copies the first folder over the second. */
export const bitnamiFolders: readonly string[] = [
  '/bitnami/kafka/config',
  '/opt/bitnami/kafka/config',
];

const ownVariables =
  /^KAFKA_(?:(?:CLIENT_(?:USERS|PASSWORDS)|(?:INTER_BROKER|CONTROLLER)_(?:USER|PASSWORD)|CERTIFICATE_PASSWORD|TLS_(?:TYPE|TRUSTSTORE_FILE|(?:\w+_)?CLIENT_AUTH))(?:_FILE)?)$/;
const MECHANISMS = 'sasl.enabled.mechanisms';
const MODULES = 'org.apache.kafka.common.security';

interface Login {
  readonly name: string;
  readonly password: string;
}

interface BitnamiSecurity {
  /** Defaults, which any setting of the same name overrides. */
  readonly settings: ReadonlyMap<string, string>;
  /** For a new cluster, in the form of `--add-scram`. */
  readonly scramUsers: readonly string[];
  readonly hasDefaultPassword: boolean;
}

export function isForBitnami(environment: Environment): boolean {
  return Object.keys(environment).some((variable) => variable.startsWith(BITNAMI_PREFIX));
}

/** Whether `bitnamiSecurity` reads the variable. */
export function isBitnamiSecurity(variable: string): boolean {
  return ownVariables.test(variable);
}

export function bitnamiSettingName(variable: string): string {
  return variable
    .slice(BITNAMI_PREFIX.length)
    .toLowerCase()
    .replaceAll('_', '.')
    .replace(/^listener\.name\.sasl\.(ssl|plaintext)\./, 'listener.name.sasl_$1.');
}

/** Throws `ConfigError`. */
export function bitnamiSecurity(
  surroundings: Surroundings,
  told: ReadonlyMap<string, string>,
): BitnamiSecurity {
  const protocols = protocolsOf(told);
  const having = (word: string): string[] =>
    [...protocols].filter(([, protocol]) => protocol.includes(word)).map(([name]) => name);
  const sasl = saslOf(surroundings, told, having('SASL'));
  const hasOwnKeys = told.keys().some((name) => /ssl\.keystore\.(location|key)$/.test(name));
  const tls = tlsOf(surroundings, having('SSL'), { hasOwnKeys });
  return { ...sasl, settings: new Map([...sasl.settings, ...tls]) };
}

/** Of the listeners that the node has or connects to. The map may name more. */
function protocolsOf(told: ReadonlyMap<string, string>): Map<string, string> {
  const mapped = readPairs(PROTOCOL_MAP_NAME, told.get(PROTOCOL_MAP_NAME)?.toUpperCase() ?? '');
  const names = ['listeners', 'advertised.listeners']
    .flatMap((setting) => splitList(told.get(setting) ?? ''))
    .map((listener) => listener.replace(/:.*$/s, '').toUpperCase());
  return new Map(
    [...names, ...controllersOf(told)].map((name) => [name, mapped.get(name) ?? name]),
  );
}

function controllersOf(told: ReadonlyMap<string, string>): readonly string[] {
  return splitList(told.get('controller.listener.names')?.toUpperCase() ?? 'CONTROLLER');
}

function saslOf(
  surroundings: Surroundings,
  told: ReadonlyMap<string, string>,
  listeners: readonly string[],
): BitnamiSecurity {
  const settings = new Map<string, string>();
  if (listeners.length === 0) return { settings, scramUsers: [], hasDefaultPassword: false };
  settings.set(MECHANISMS, told.get(MECHANISMS) ?? 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512');
  const enabled = splitList(settings.get(MECHANISMS) ?? '');
  const controllers = controllersOf(told);
  const interBroker = told.get('inter.broker.listener.name')?.toUpperCase() ?? 'INTERNAL';
  const hasLoginFile = variableOf(surroundings.environment, 'KAFKA_OPTS')?.includes('login.config');
  const loginFile = bitnamiFolders
    .map((folder) => `${folder}/kafka_jaas.conf`)
    .find((path) => surroundings.readFile(path) !== undefined);
  if (loginFile !== undefined) settings.set('java.security.auth.login.config', loginFile);
  const clients = clientsOf(surroundings);
  const scramUsers = new Map<string, string>();
  let hasDefaultPassword = false;
  for (const listener of listeners) {
    const prefix = listenerPrefix(listener);
    const isController = controllers.includes(listener);
    let own: Login | undefined;
    if (isController) own = loginOf(surroundings, 'CONTROLLER', 'controller_user');
    else if (listener === interBroker) own = loginOf(surroundings, 'INTER_BROKER', 'user');
    const users = [...(isController ? [] : clients), ...(own === undefined ? [] : [own])];
    const mechanisms = isController
      ? [told.get('sasl.mechanism.controller.protocol') ?? 'PLAIN']
      : enabled;
    if (isController) settings.set(prefix + MECHANISMS, mechanisms.join());
    for (const mechanism of mechanisms.filter((name) => /^(PLAIN|SCRAM-)/.test(name))) {
      const jaas = `${prefix}${mechanism.toLowerCase()}.sasl.jaas.config`;
      const derived = jaasOf(mechanism, own, users);
      // `told` may already have what an earlier call derived.
      const isOwnJaas =
        loginFile !== undefined || hasLoginFile === true || (told.get(jaas) ?? derived) !== derived;
      if (!isOwnJaas) settings.set(jaas, derived);
      if (mechanism === 'PLAIN' && isOwnJaas) continue;
      hasDefaultPassword ||= users.some(({ password }) => password === BITNAMI_PASSWORD);
      if (mechanism === 'PLAIN') continue;
      for (const { name, password } of users)
        scramUsers.set(`${mechanism} ${name}`, `${mechanism}=[name=${name},password=${password}]`);
    }
  }
  return { settings, scramUsers: [...scramUsers.values()], hasDefaultPassword };
}

function clientsOf(surroundings: Surroundings): Login[] {
  const list = (name: string, fallback: string): string[] =>
    (variableOrFile(surroundings, name) ?? fallback).trim().split(/[,;\s]+/);
  const names = list('KAFKA_CLIENT_USERS', 'user');
  const passwords = list('KAFKA_CLIENT_PASSWORDS', BITNAMI_PASSWORD);
  if (names.length !== passwords.length) {
    throw new ConfigError(
      `KAFKA_CLIENT_USERS has ${names.length} entries and KAFKA_CLIENT_PASSWORDS has ` +
        `${passwords.length}. Give each user one password, without commas, semicolons or spaces.`,
    );
  }
  return names.map((name, index) => ({ name, password: passwords[index] ?? '' }));
}

function loginOf(surroundings: Surroundings, role: string, name: string): Login {
  return {
    name: variableOrFile(surroundings, `KAFKA_${role}_USER`) ?? name,
    password: variableOrFile(surroundings, `KAFKA_${role}_PASSWORD`) ?? BITNAMI_PASSWORD,
  };
}

function jaasOf(mechanism: string, own: Login | undefined, users: readonly Login[]): string {
  const option = (name: string, value: string): string =>
    ` ${name}="${value.replaceAll(/["\\]/g, '\\$&')}"`;
  const login = own ? option('username', own.name) + option('password', own.password) : '';
  if (mechanism !== 'PLAIN') return `${MODULES}.scram.ScramLoginModule required${login};`;
  const accepted = users.map(({ name, password }) => option(`user_${name}`, password)).join('');
  return `${MODULES}.plain.PlainLoginModule required${login}${accepted};`;
}

function tlsOf(
  surroundings: Surroundings,
  listeners: readonly string[],
  { hasOwnKeys }: { readonly hasOwnKeys: boolean },
): Map<string, string> {
  if (listeners.length === 0) return new Map();
  const variable = (name: string) => variableOrFile(surroundings, `KAFKA_${name}`);
  const settings = hasOwnKeys ? new Map<string, string>() : storesOf(surroundings);
  settings.set('ssl.client.auth', variable('TLS_CLIENT_AUTH') ?? 'required');
  for (const listener of listeners) {
    const asked = variable(`TLS_${listener}_CLIENT_AUTH`);
    if (asked !== undefined) settings.set(`${listenerPrefix(listener)}ssl.client.auth`, asked);
  }
  const password = variable('CERTIFICATE_PASSWORD');
  if (password === undefined) return settings;
  const isPem = settings.get('ssl.keystore.type') === 'PEM';
  for (const each of isPem ? ['key'] : ['key', 'keystore', 'truststore'])
    settings.set(`ssl.${each}.password`, password);
  return settings;
}

function storesOf(surroundings: Surroundings): Map<string, string> {
  const type = variableOrFile(surroundings, 'KAFKA_TLS_TYPE')?.toUpperCase() ?? 'JKS';
  if (type !== 'JKS' && type !== 'PEM')
    throw new ConfigError(`KAFKA_TLS_TYPE=${type} must be JKS or PEM.`);
  const mounted = (name: string): string => certificateFile(surroundings, name);
  const text = (name: string): string => surroundings.readFile(mounted(name)) ?? '';
  const settings = new Map<string, string>();
  if (type === 'JKS') settings.set('ssl.keystore.location', mounted('kafka.keystore.jks'));
  else {
    settings.set('ssl.keystore.key', text('kafka.keystore.key'));
    settings.set('ssl.keystore.certificate.chain', text('kafka.keystore.pem'));
  }
  const trusted =
    variableOrFile(surroundings, 'KAFKA_TLS_TRUSTSTORE_FILE') ??
    mounted(`kafka.truststore.${type.toLowerCase()}`);
  settings.set('ssl.truststore.location', trusted);
  return settings.set('ssl.keystore.type', type).set('ssl.truststore.type', type);
}

function certificateFile({ exists }: Surroundings, name: string): string {
  const paths = bitnamiFolders.map((folder) => `${folder}/certs/${name}`);
  const found = paths.find((path) => exists(path));
  if (found !== undefined) return found;
  throw new ConfigError(
    `A listener uses TLS, but there is no ${paths.join(' or ')}. Mount it, or check KAFKA_TLS_TYPE.`,
  );
}
