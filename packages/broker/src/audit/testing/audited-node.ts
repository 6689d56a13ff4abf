/**
 * A complete node with an audit log, for tests. Its disk is in memory and can delay or fail the writes
 * of the audit log; clients log in with PLAIN.
 */
import * as wire from '@odradek/wire/definitions';
import {
  type ClientTls,
  DiskError,
  type DiskFile,
  MemoryDisk,
  type OpenOptions,
} from '@odradek/world';
import { nodeWorld } from '@odradek/world/node';
import { Broker } from '../../broker.ts';
import { standaloneSettings } from '../../config/standalone.ts';
import { TestClient } from '../../testing/test-client.ts';

export const AUDIT_PATH = '/var/audit.log';

export const withUsers: Readonly<Record<string, string>> = {
  listeners: 'SASL://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
  'listener.security.protocol.map': 'SASL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'inter.broker.listener.name': 'SASL',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.sasl.plain.sasl.jaas.config':
    'PlainLoginModule required user_admin="secret" user_ann="secret";',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin;User:ANONYMOUS',
  'connection.failed.authentication.delay.ms': '1',
};

/** A decoded line. */
export interface ReadLine {
  readonly event: string;
  readonly allowed?: boolean;
  readonly error?: string;
  readonly principal?: string;
  readonly api?: string;
  readonly operation?: string;
  readonly resourceType?: string;
  readonly resourceName?: string;
  readonly detail?: Readonly<Record<string, unknown>>;
}

/** What happens to writes of the audit log file. */
type Mood = 'well' | 'stalled' | 'full';

export class FaultyDisk extends MemoryDisk {
  #mood: Mood = 'well';
  #held: (() => void)[] = [];
  #written: (() => void)[] = [];
  #failed: (() => void)[] = [];

  set mood(mood: Mood) {
    this.#mood = mood;
    if (mood === 'well') for (const write of this.#held.splice(0)) write();
  }

  /** Resolves after the next successful or failed write to the file. */
  next(what: 'write' | 'failure'): Promise<void> {
    return new Promise((resolve) => {
      (what === 'write' ? this.#written : this.#failed).push(resolve);
    });
  }

  override open(path: string, options: OpenOptions): DiskFile {
    const file = super.open(path, options);
    if (path !== AUDIT_PATH) return file;
    const write = async (chunks: readonly Uint8Array[], position: number): Promise<void> => {
      if (this.#mood === 'full') {
        for (const tell of this.#failed.splice(0)) tell();
        throw new DiskError('ENOSPC', path, 'write');
      }
      if (this.#mood === 'stalled') await new Promise<void>((resolve) => this.#held.push(resolve));
      file.writeNow(chunks, position);
      for (const tell of this.#written.splice(0)) tell();
    };
    file.write = write;
    return file;
  }
}

export class AuditedNode implements AsyncDisposable {
  readonly disk: FaultyDisk;
  readonly broker: Broker;

  private constructor(disk: FaultyDisk, broker: Broker) {
    this.disk = disk;
    this.broker = broker;
  }

  static async start(
    settings: Readonly<Record<string, string>>,
    disk: FaultyDisk = new FaultyDisk({ nowMs: () => nodeWorld().clock.nowMs() }),
  ): Promise<AuditedNode> {
    const all = standaloneSettings({ port: 0, controllerPort: 0, dataDirectory: '/data' });
    all.set('listeners', 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0');
    all.set('audit.log.file', AUDIT_PATH);
    all.set('metrics.http.listener', 'http://127.0.0.1:0');
    for (const [name, value] of Object.entries(settings)) all.set(name, value);
    const world = { ...nodeWorld({ report: { level: 'error', write: () => {} } }), disk };
    const broker = await Broker.open(world, all, { hostName: '127.0.0.1' });
    await broker.start();
    return new AuditedNode(disk, broker);
  }

  get text(): string {
    return Buffer.from(this.disk.readFile(AUDIT_PATH) ?? []).toString();
  }

  get lines(): ReadLine[] {
    return linesIn(this.text);
  }

  /** Resolves with the lines of the file when one of them matches. */
  async until(isWanted: (line: ReadLine) => boolean): Promise<ReadLine[]> {
    while (!this.lines.some(isWanted)) await this.disk.next('write');
    return this.lines;
  }

  async connect(clientId = 'test', tls?: ClientTls): Promise<TestClient> {
    const [first = ''] = this.broker.bootstrapServers.split(',');
    return TestClient.connect(first, clientId, tls);
  }

  /** Returns the client and the error code of its authentication. */
  async enter(name: string, { password = 'secret', clientId = 'test' } = {}) {
    const client = await this.connect(clientId);
    await client.ask(wire.saslHandshake, 1, { mechanism: 'PLAIN' });
    const authBytes = Buffer.from(`\0${name}\0${password}`);
    const { errorCode } = await client.ask(wire.saslAuthenticate, 2, { authBytes });
    return Object.assign(client, { errorCode });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.broker.stop();
  }
}

export function linesIn(text: string): ReadLine[] {
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as ReadLine);
}
