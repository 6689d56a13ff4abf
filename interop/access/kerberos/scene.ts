/** A realm with its users, and nodes that have a listener for them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client, type SaslSettings } from '@odradek/client';
import { type BrokerNode, type NodeKind, scripts, startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { type CommandResult, run } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { type Properties, propertiesText } from '../../harness/programs/properties.ts';
import { keytabLogin, Realm } from './realm.ts';

export const SERVICE = 'kafka/localhost';

interface KerberosNode extends AsyncDisposable {
  readonly node: BrokerNode;
  /** The listener with GSSAPI. */
  readonly address: string;
}

export class Scene implements AsyncDisposable {
  readonly realm: Realm;
  /** By principal. */
  readonly keytabs: Readonly<Record<'ann' | typeof SERVICE, string>>;

  static async start(): Promise<Scene> {
    const realm = await Realm.start();
    return new Scene(realm, { ann: await realm.add('ann'), [SERVICE]: await realm.add(SERVICE) });
  }

  private constructor(realm: Realm, keytabs: Scene['keytabs']) {
    this.realm = realm;
    this.keytabs = keytabs;
  }

  get javaFlag(): string {
    return `-Djava.security.krb5.conf=${this.realm.configFile}`;
  }

  /** Both kinds get the same settings, with Kafka's default mechanism. */
  async startNode(
    kind: NodeKind,
    more: Properties = {},
    variables: Readonly<Record<string, string>> = {},
  ): Promise<KerberosNode> {
    const ports = { port: await freePort(), controllerPort: await freePort() };
    const port = await freePort();
    const open = `PLAINTEXT://127.0.0.1:${ports.port},CONTROLLER://127.0.0.1:${ports.controllerPort}`;
    const properties = {
      listeners: `${open},SASL_PLAINTEXT://127.0.0.1:${port}`,
      'advertised.listeners': `${open},SASL_PLAINTEXT://localhost:${port}`,
      'listener.security.protocol.map':
        'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
      'sasl.kerberos.service.name': 'kafka',
      'listener.name.sasl_plaintext.gssapi.sasl.jaas.config': keytabLogin(
        SERVICE,
        this.keytabs[SERVICE],
      ),
      'offsets.topic.num.partitions': 1,
      ...more,
    };
    const environment = { KAFKA_OPTS: this.javaFlag, ...variables };
    const node = await startNode({
      kind,
      ports,
      properties,
      environment,
      javaFlags: [this.javaFlag],
    });
    return {
      node,
      address: `localhost:${port}`,
      [Symbol.asyncDispose]: () => node[Symbol.asyncDispose](),
    };
  }

  /** A file for Java's clients. */
  clientFile(login: string = keytabLogin('ann', this.keytabs.ann)): string {
    const file = join(temporaryFolder('client'), 'client.properties');
    const properties = {
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.kerberos.service.name': 'kafka',
      'sasl.jaas.config': login,
    };
    writeFileSync(file, propertiesText(properties));
    return file;
  }

  command(
    address: string,
    words: readonly string[],
    file: string = this.clientFile(),
    variables: Readonly<Record<string, string>> = {},
  ): Promise<CommandResult> {
    const args = [...words, '--bootstrap-server', address, '--command-config', file];
    return run(join(scripts, 'odradek'), args, {
      env: { KAFKA_OPTS: this.javaFlag, ...variables },
    });
  }

  sasl(login: Partial<Extract<SaslSettings, { mechanism: 'GSSAPI' }>>): SaslSettings {
    return {
      mechanism: 'GSSAPI',
      serviceName: 'kafka',
      configFile: this.realm.configFile,
      ...login,
    };
  }

  client(address: string, login: Parameters<Scene['sasl']>[0]): Client {
    return new Client({ bootstrapServers: address, sasl: this.sasl(login), logLevel: 'error' });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.realm[Symbol.asyncDispose]();
  }
}
