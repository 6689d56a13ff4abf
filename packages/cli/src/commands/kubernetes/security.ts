/**
 * The security settings of nodes and commands, from the secrets that the chart mounts. Nodes log in to
 * each other with PLAIN, because SCRAM needs the metadata that the controllers have yet to agree on.
 */
import { CommandFailure } from '../../process/failure.ts';
import { readTextIfThere } from '../../process/read-text.ts';
import type { ClusterSpec } from './cluster-spec.ts';

export type Settings = Record<string, string>;
type User = keyof typeof users;

export const users = {
  node: { name: 'odradek-node', mechanism: 'PLAIN', module: 'plain.PlainLoginModule' },
  admin: { name: 'admin', mechanism: 'SCRAM-SHA-512', module: 'scram.ScramLoginModule' },
} as const;

const TLS_FOLDER = '/etc/odradek/tls';
const AUTH_FOLDER = '/etc/odradek/auth';
const trust = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': `${TLS_FOLDER}/ca.crt` };
const keys = { 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': `${TLS_FOLDER}/tls.crt` };

export function protocolOf({ hasTls, hasAuth }: ClusterSpec): string {
  return `${hasAuth ? 'SASL_' : ''}${hasTls ? 'SSL' : 'PLAINTEXT'}`;
}

export function passwordOf(user: User): string {
  const key = `${user}-password`;
  // A secret that was made from a file usually ends with a line break.
  const password = readTextIfThere(`${AUTH_FOLDER}/${key}`)?.trim() ?? '';
  if (password !== '') return password;
  throw new CommandFailure(`the secret in auth.secretName has no value for ${key}`);
}

export function nodeSecurity(spec: ClusterSpec): Settings {
  // Nodes are not known by the subject of their certificate.
  const tls = spec.hasTls ? { ...trust, ...keys, 'ssl.allow.dn.changes': 'true' } : {};
  if (!spec.hasAuth) return tls;
  const { node, admin } = users;
  const login = loginOf('node', ` user_${node.name}=${quoted(passwordOf('node'))}`);
  const superUsers = [`User:${node.name}`, `User:${admin.name}`, spec.config['super.users'] ?? ''];
  return {
    ...tls,
    'sasl.mechanism.inter.broker.protocol': node.mechanism,
    'sasl.mechanism.controller.protocol': node.mechanism,
    'listener.name.internal.sasl.enabled.mechanisms': node.mechanism,
    'listener.name.internal.plain.sasl.jaas.config': login,
    'listener.name.controller.sasl.enabled.mechanisms': node.mechanism,
    'listener.name.controller.plain.sasl.jaas.config': login,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': superUsers.filter((each) => each !== '').join(';'),
  };
}

export function clientSecurityOf(spec: ClusterSpec, user: User): Settings {
  return {
    'security.protocol': protocolOf(spec),
    ...(spec.hasTls && trust),
    ...(spec.hasAuth && {
      'sasl.mechanism': users[user].mechanism,
      'sasl.jaas.config': loginOf(user),
    }),
  };
}

export function registrySecurityOf({ hasTls, hasAuth }: ClusterSpec): Settings {
  const own = Object.entries(hasTls ? trust : {});
  if (hasAuth) own.push(['basic.auth.user.info', `${users.admin.name}:${passwordOf('admin')}`]);
  return Object.fromEntries(own.map(([name, value]) => [`schema.registry.${name}`, value]));
}

function loginOf(user: User, more = ''): string {
  const { name, module } = users[user];
  const credentials = `username=${quoted(name)} password=${quoted(passwordOf(user))}`;
  return `org.apache.kafka.common.security.${module} required ${credentials}${more};`;
}

function quoted(text: string): string {
  return `"${text.replaceAll(/["\\]/g, '\\$&')}"`;
}
