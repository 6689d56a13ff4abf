/**
 * Creates a secure configuration for a single node: a certificate authority, certificates, settings
 * with TLS, SCRAM, ACLs and an audit log, and a client's settings.
 */

import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { shellWord } from '@odradek/world/text';
import { wholeNumber } from '../command-line/arguments.ts';
import { command } from '../command-line/command.ts';
import { CommandFailure } from '../process/failure.ts';
import { asCalled } from '../process/shell-words.ts';
import {
  AUTHORITY_NAME,
  certificateFile,
  makeAuthority,
  makeCertificate,
  storeFile,
} from './certs/files.ts';

const SECRET_MODE = 0o600;
const PASSWORD_SIZE = 18;
const NODE_DAYS = 825;
const AUTHORITY_DAYS = 3650;

export const securityQuickstart = command({
  name: 'security quickstart',
  details: 'The configuration has TLS, SCRAM, ACLs and an audit log.',
  options: {
    directory: {
      type: 'string',
      value: 'DIRECTORY',
      description: 'directory for the files (default: ./secure)',
    },
    host: {
      type: 'string',
      multiple: true,
      value: 'HOST',
      description: 'further name of this machine, in addition to localhost',
    },
    port: { type: 'string', value: 'PORT', description: 'port of the node (default: 9092)' },
  },
  examples: ['odradek security quickstart', 'odradek security quickstart --host laptop.local'],
  run: async ({ options, context }) => {
    const directory = resolve(options.directory ?? './secure');
    const port = wholeNumber('port', options.port ?? '9092', 1);
    const settingsFile = join(directory, 'server.properties');
    if (existsSync(settingsFile)) {
      throw new CommandFailure(`${settingsFile} exists already`, 'Choose another --directory.');
    }
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const certificates = join(directory, 'certs');
    await makeAuthority(certificates, AUTHORITY_DAYS);
    const hosts = ['localhost', '127.0.0.1', '::1', ...(options.host ?? [])];
    await makeCertificate(certificates, 'node', { hosts, days: NODE_DAYS });
    const passwords = { admin: newPassword(), node: newPassword() };
    const trust = certificateFile(certificates, AUTHORITY_NAME);
    const secret = { mode: SECRET_MODE };
    const store = storeFile(certificates, 'node');
    const files = { directory, port, store, trust, passwords };
    writeFileSync(settingsFile, nodeSettings(files), secret);
    const client = join(directory, 'admin.properties');
    writeFileSync(client, clientSettings(trust, port, passwords.admin), secret);
    context.print(asCalled(stepsText({ ...files, settingsFile, client })));
  },
});

const SCRAM_MODULE = 'org.apache.kafka.common.security.scram.ScramLoginModule required';

interface Files {
  readonly directory: string;
  readonly port: number;
  readonly store: string;
  readonly trust: string;
  readonly passwords: { readonly admin: string; readonly node: string };
}

function newPassword(): string {
  return randomBytes(PASSWORD_SIZE).toString('base64url');
}

function nodeSettings({ directory, port, store, trust, passwords }: Files): string {
  const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
  return `# A node with TLS and passwords, made by odradek security quickstart.
process.roles=broker,controller
node.id=1
listeners=SECURE://:${port},CONTROLLER://localhost:${port + 1}
advertised.listeners=SECURE://localhost:${port}
inter.broker.listener.name=SECURE
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers=localhost:${port + 1}
listener.security.protocol.map=SECURE:SASL_SSL,CONTROLLER:SASL_SSL
log.dirs=${join(directory, 'data')}

# Who the node is, and whom it trusts. Renewed files are seen while it runs.
ssl.keystore.type=PEM
ssl.keystore.location=${store}
ssl.truststore.type=PEM
ssl.truststore.location=${trust}

# Users have passwords in the cluster: odradek users set NAME.
sasl.enabled.mechanisms=SCRAM-SHA-512
sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
listener.name.secure.scram-sha-512.sasl.jaas.config=${SCRAM_MODULE} \\
  username="node" password="${passwords.node}";
listener.name.controller.sasl.enabled.mechanisms=PLAIN
sasl.mechanism.controller.protocol=PLAIN
listener.name.controller.plain.sasl.jaas.config=${plain} username="node" \\
  password="${passwords.node}" user_node="${passwords.node}";

# Who may do what: nobody but admin, until odradek acls says more.
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:admin;User:node

# Who did what: a line of JSON each, and the same in the topic __odradek_audit.
audit.log.file=${join(directory, 'audit', 'audit.log')}
audit.log.topic.enable=true

# HTTP services, with the same keys, users and permissions.
console.listener=https://localhost:8080
schema.registry.listener=https://localhost:8081
gateway.listener=https://localhost:8082
sql.listener=https://localhost:8432
connect.protected.paths=${directory}

# Delegation tokens: odradek tokens create.
delegation.token.secret.key=${newPassword()}
`;
}

function clientSettings(trust: string, port: number, password: string): string {
  return `# For clients of the node, Apache Kafka's tools included.
bootstrap.servers=localhost:${port}
security.protocol=SASL_SSL
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=${SCRAM_MODULE} username="admin" password="${password}";
ssl.truststore.type=PEM
ssl.truststore.location=${trust}
`;
}

function stepsText(
  files: Files & { readonly settingsFile: string; readonly client: string },
): string {
  const { passwords } = files;
  const settingsFile = shellWord(files.settingsFile);
  const client = shellWord(files.client);
  return `Written to ${files.directory}. Then:

  odradek storage format --config ${settingsFile} --cluster-id "$(odradek storage random-uuid)" \\
    --standalone --add-scram 'SCRAM-SHA-512=[name=admin,password=${passwords.admin}]' \\
    --add-scram 'SCRAM-SHA-512=[name=node,password=${passwords.node}]'
  odradek start ${settingsFile}

And while it runs, in another terminal:

  odradek topics create orders --command-config ${client}
  tail -f ${shellWord(join(files.directory, 'audit', 'audit.log'))}
`;
}
