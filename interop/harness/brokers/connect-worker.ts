/** A distributed Connect worker as a process, ours or Apache Kafka's, from the same file of settings. */
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { askWorker } from '@odradek/connect/remote';
import type { ConnectorStatus } from '@odradek/connect/worker';
import { eventually } from '@odradek/world/testing';
import { cacheFolder, fillOnce, fingerprint, temporaryFolder } from '../programs/cache.ts';
import { ended, killGroup, startInBackground } from '../programs/command.ts';
import { apacheClassPath, classPathOf, copyDependencies, quickJava } from '../programs/java.ts';
import { freePort } from '../programs/ports.ts';
import { type Properties, propertiesText } from '../programs/properties.ts';
import type { NodeKind } from './nodes.ts';

interface WorkerOptions {
  readonly kind: NodeKind;
  readonly bootstrap: string;
  readonly group: string;
  readonly properties?: Properties;
  /** By default those for a fast start. */
  readonly javaFlags?: readonly string[];
}

const root = join(import.meta.dirname, '../../..');
const STRINGS = 'org.apache.kafka.connect.storage.StringConverter';

export class ConnectWorker implements AsyncDisposable {
  /** `host:port`. */
  readonly id: string;
  readonly url: string;
  readonly #options: WorkerOptions;
  readonly #folder = temporaryFolder('connect');
  #child: ChildProcess | undefined;

  static async start(options: WorkerOptions): Promise<ConnectWorker> {
    const worker = new ConnectWorker(options, await freePort());
    await worker.start();
    return worker;
  }

  private constructor(options: WorkerOptions, port: number) {
    this.#options = options;
    this.id = `127.0.0.1:${port}`;
    this.url = `http://${this.id}`;
  }

  get pid(): number {
    return this.#child?.pid ?? assert.fail('the worker does not run');
  }

  /** Resolves when it is in its group. */
  async start(): Promise<void> {
    const file = join(this.#folder, 'worker.properties');
    const logFile = join(this.#folder, 'worker.log');
    writeFileSync(file, propertiesText(this.#properties()));
    this.#child =
      this.#options.kind === 'apache'
        ? startInBackground('java', [...(await this.#javaArguments()), file], { logFile })
        : startInBackground(
            process.execPath,
            [join(root, 'packages/cli/src/main.mjs'), 'connect', 'worker', file],
            { logFile },
          );
    await eventually(() => this.#child?.exitCode ?? this.ask('GET /health'), {
      timeoutMs: 120_000,
    }).catch(() => this.stop('SIGKILL'));
    if (this.#child?.exitCode !== null)
      throw new Error(`the worker did not start:\n${readFileSync(logFile, 'utf8').slice(-3000)}`);
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    if (this.#child === undefined) return;
    killGroup(this.#child, signal);
    await ended(this.#child);
    this.#child = undefined;
  }

  ask<Answer = unknown>(line: string, body?: unknown): Promise<Answer> {
    return askWorker(this.url, line, { body });
  }

  /** Retries, since workers refuse changes during a rebalance. */
  async put(name: string, config: object): Promise<void> {
    await eventually(() => this.ask(`PUT /connectors/${name}/config`, config));
  }

  /** The id of the worker of each running task. */
  async runningTasks(name: string): Promise<string[]> {
    const { tasks } = await this.ask<ConnectorStatus>(`GET /connectors/${name}/status`);
    return tasks
      .filter(({ state }) => state === 'RUNNING')
      .map((task) => task.worker_id)
      .sort();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop('SIGKILL');
  }

  #properties(): Properties {
    const { bootstrap, group, properties } = this.#options;
    const storage = ['config', 'offset', 'status'].flatMap((kind) => [
      [`${kind}.storage.topic`, `${group}-${kind}`],
      [`${kind}.storage.replication.factor`, String(bootstrap.split(',').length)],
    ]);
    return {
      'bootstrap.servers': bootstrap,
      'group.id': group,
      listeners: this.url,
      'key.converter': STRINGS,
      'value.converter': STRINGS,
      'plugin.discovery': 'service_load',
      ...Object.fromEntries(storage),
      ...properties,
    };
  }

  async #javaArguments(): Promise<readonly string[]> {
    const pom = join(root, 'interop/peers/connect-workers/pom.xml');
    const libs = cacheFolder(`connect-workers-${fingerprint(pom)}`);
    await fillOnce(libs, () => copyDependencies(pom, libs));
    return [
      ...(this.#options.javaFlags ?? quickJava()),
      '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
      ...['-cp', classPathOf(await apacheClassPath(), join(libs, '*'))],
      'org.apache.kafka.connect.cli.ConnectDistributed',
    ];
  }
}
