/** A node of any release, with all its files in one folder, which is also its working directory. */
import type { ChildProcess } from 'node:child_process';
import { cpSync, globSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { Client } from '@odradek/client';
import { until } from '@odradek/world/testing';
import { scripts } from '../harness/brokers/nodes.ts';
import { temporaryFolder } from '../harness/programs/cache.ts';
import { ended, killGroup, runOrThrow, startInBackground } from '../harness/programs/command.ts';
import { freePort } from '../harness/programs/ports.ts';
import {
  type Properties,
  propertiesText,
  singleNodeProperties,
} from '../harness/programs/properties.ts';

const LISTENERS = {
  registry: 'schema.registry.listener',
  connect: 'connect.listener',
  gateway: 'gateway.listener',
  sql: 'sql.listener',
} as const;

type Service = keyof typeof LISTENERS;

interface StartOptions {
  /** The scripts of a release. By default today's. */
  readonly bin?: string | undefined;
  readonly services?: readonly Service[];
  readonly properties?: Properties;
}

/** The stored data must not expire, however late it is opened. */
const FOREVER = { 'log.retention.ms': -1, 'offsets.retention.minutes': 2_000_000_000 };
const FOLDERS = ['data', 'data-sql-views', 'state', 'tier', 'backups', 'lake'];
const KEPT = [...FOLDERS.map((folder) => `${folder}/**`), '*.txt'];
const POLL_MS = 50;

export class Site {
  readonly folder: string = temporaryFolder('released');
  readonly #name: string;
  readonly #children: ChildProcess[] = [];
  #client: Client | undefined;
  bootstrap = '';
  /** The URL of each service that runs. */
  registry = '';
  connect = '';
  gateway = '';
  sql = '';

  /** `name` is that of its recording, and begins with the release that writes the data. */
  constructor(name: string) {
    this.#name = name;
  }

  get client(): Client {
    this.#client ??= new Client({ bootstrapServers: this.bootstrap, logLevel: 'error' });
    return this.#client;
  }

  /** Each start has new ports and an empty log. */
  async start({ bin = scripts, services = [], properties }: StartOptions = {}): Promise<void> {
    const place = {
      port: await freePort(),
      controllerPort: await freePort(),
      dataDirectory: 'data',
    };
    this.bootstrap = `127.0.0.1:${place.port}`;
    for (const service of services) this[service] = `http://127.0.0.1:${await freePort()}`;
    const all = singleNodeProperties(place, {
      ...FOREVER,
      'offsets.topic.num.partitions': 2,
      'transaction.state.log.num.partitions': 2,
      'share.coordinator.state.topic.num.partitions': 2,
      ...Object.fromEntries(services.map((service) => [LISTENERS[service], this[service]])),
      ...properties,
    });
    writeFileSync(join(this.folder, 'node.properties'), propertiesText(all));
    writeFileSync(join(this.folder, 'node.log'), '');
    this.#run(bin, 'node', ['start', 'node.properties']);
    await until('the node has started', () => this.log('node').includes('Server started'));
  }

  /** The file must lie in the checkout whose libraries it is to use. */
  startApplication(file: string, bin: string = scripts): void {
    this.#run(bin, 'application', ['streams', 'run', file]);
  }

  /** What a new version of the application would do with the stored state. */
  async checkApplication(file: string): Promise<string> {
    const options = { cwd: this.folder, env: { BOOTSTRAP_SERVERS: this.bootstrap } };
    return (await runOrThrow(join(scripts, 'odradek'), ['streams', 'check', file], options)).stdout;
  }

  log(name: 'node' | 'application'): string {
    return readFileSync(join(this.folder, `${name}.log`), 'utf8');
  }

  /** Runs `odradek`, by default today's, and returns the lines that it prints. */
  async odradek(command: string, bin: string = scripts): Promise<string[]> {
    const args = [...command.split(' '), '--bootstrap-server', this.bootstrap];
    const { stdout } = await runOrThrow(join(bin, 'odradek'), args, { cwd: this.folder });
    return stdout.split('\n').filter((line) => line !== '');
  }

  /** The committed records of a topic with one partition, as `key=value`. */
  async records(topic: string): Promise<string[]> {
    const partition = { topic, partition: 0 };
    await using consumer = this.client.consumer({
      isolation: 'read_committed',
      autoOffsetReset: 'earliest',
      fetchWaitMsMax: POLL_MS,
    });
    await consumer.assign([partition]);
    const [end] = await consumer.endOffsets([partition]);
    const lines: string[] = [];
    await until(`${topic} is read`, async () => {
      for (const block of await consumer.poll({ timeoutMs: POLL_MS }))
        for (const { key, value } of block) lines.push(`${key}=${value}`);
      return (consumer.position(partition) ?? -1) >= (end?.offset ?? 0);
    });
    return lines;
  }

  async request(url: string, body?: unknown, headers?: Record<string, string>): Promise<unknown> {
    const sending = { method: 'POST', headers: { 'content-type': 'application/json', ...headers } };
    const response = await fetch(
      url,
      body === undefined ? {} : { ...sending, body: JSON.stringify(body) },
    );
    if (!response.ok) throw new Error(`${url}: ${response.status} ${await response.text()}`);
    return response.json();
  }

  /** Stops the application and then the node, both cleanly. */
  async stop(): Promise<void> {
    await this.#client?.close();
    this.#client = undefined;
    for (const child of this.#children.splice(0).toReversed()) {
      child.kill('SIGTERM');
      await ended(child);
    }
  }

  /** Stores the files as an object from paths to base64. */
  save(): void {
    const paths = globSync(
      KEPT.flatMap((all) => [all, `${all}/.*`]),
      { cwd: this.folder },
    );
    const files = paths.sort().filter((path) => statSync(join(this.folder, path)).isFile());
    const entries = files.map((path) => [path, readFileSync(join(this.folder, path), 'base64')]);
    writeFileSync(
      this.#archive,
      gzipSync(JSON.stringify(Object.fromEntries(entries)), { level: 9 }),
    );
  }

  /** Makes its files those of another site, which has stopped. */
  copyFrom(other: Site): void {
    cpSync(other.folder, this.folder, { recursive: true });
  }

  load(): void {
    const files: Record<string, string> = JSON.parse(
      gunzipSync(readFileSync(this.#archive)).toString(),
    );
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(dirname(join(this.folder, path)), { recursive: true });
      writeFileSync(join(this.folder, path), content, 'base64');
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client?.close();
    for (const child of this.#children) killGroup(child, 'SIGKILL');
  }

  get #archive(): string {
    return join(import.meta.dirname, `../../vectors/released/${this.#name}.json.gz`);
  }

  #run(bin: string, name: string, args: readonly string[]): void {
    const logFile = join(this.folder, `${name}.log`);
    const env = { BOOTSTRAP_SERVERS: this.bootstrap };
    this.#children.push(
      startInBackground(join(bin, 'odradek'), args, { logFile, env, cwd: this.folder }),
    );
  }
}
