/** Three nodes in this process, each broker and controller, with a dynamic quorum and real files. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type RunningBroker, startBroker } from '@odradek/broker';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { type Outcome, run } from './stage.ts';

const ids = [1, 2, 3];

export class ThreeNodes implements AsyncDisposable {
  readonly #folder: string = mkdtempSync(join(tmpdir(), 'odradek-nodes-'));
  readonly #running = new Map<number, RunningBroker>();
  readonly #clusterId: string;
  readonly #controllerPorts: readonly number[];

  private constructor(clusterId: string, controllerPorts: readonly number[]) {
    this.#clusterId = clusterId;
    this.#controllerPorts = controllerPorts;
  }

  static async start(): Promise<ThreeNodes> {
    const uuid = async (): Promise<string> => (await run('storage random-uuid')).out.trim();
    const nodes = new ThreeNodes(await uuid(), await freePorts(ids.length + 1));
    const voters = await Promise.all(
      ids.map(async (id) => `${id}@${nodes.controllerAddress(id)}:${await uuid()}`),
    );
    for (const id of ids) await nodes.format(id, `--initial-controllers ${voters.join()}`);
    await Promise.all(ids.map((id) => nodes.startNode(id)));
    await nodes.untilWell();
    return nodes;
  }

  get bootstrapServers(): string {
    return Array.from(this.#running.values(), (node) => node.bootstrapServers).join();
  }

  get unusedPort(): number | undefined {
    return this.#controllerPorts.at(-1);
  }

  controllerAddress(id: number): string {
    return `127.0.0.1:${this.#controllerPorts[id - 1]}`;
  }

  /** Gives a stopped node a new disk. `how` is an option of `storage format`. */
  async format(id: number, how: string): Promise<void> {
    rmSync(this.directoryOf(id), { recursive: true, force: true });
    const file = this.fileOf(id);
    const lines = Object.entries(this.#settingsOf(id)).map((setting) => setting.join('='));
    writeFileSync(file, lines.join('\n'));
    const { status, error } = await run(`storage format -t ${this.#clusterId} -c ${file} ${how}`);
    assert.equal(status, 0, error);
  }

  async startNode(id: number, overrides: Readonly<Record<string, string>> = {}): Promise<void> {
    const settings = { ...this.#settingsOf(id), ...overrides };
    this.#running.set(id, await startBroker({ dataDirectory: this.directoryOf(id), settings }));
  }

  async stopNode(id: number): Promise<void> {
    const node = this.#running.get(id);
    this.#running.delete(id);
    await node?.stop();
  }

  run(line: string): Promise<Outcome> {
    return run(`${line} --bootstrap-server ${this.bootstrapServers}`);
  }

  /** Returns the output of `cluster status` once it succeeds with three voters. */
  untilWell(): Promise<string> {
    return eventually(async () => {
      const { out } = await this.run('cluster status');
      assert.match(out, /all is well[^]* 3 voters/);
      return out;
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(ids.map((id) => this.stopNode(id)));
    rmSync(this.#folder, { recursive: true });
  }

  fileOf(id: number): string {
    return join(this.#folder, `${id}.properties`);
  }

  directoryOf(id: number): string {
    return join(this.#folder, `data${id}`);
  }

  #settingsOf(id: number): Record<string, string> {
    return {
      'process.roles': 'broker,controller',
      'node.id': String(id),
      'log.dirs': this.directoryOf(id),
      listeners: `PLAINTEXT://127.0.0.1:0,CONTROLLER://${this.controllerAddress(id)}`,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.bootstrap.servers': ids.map((each) => this.controllerAddress(each)).join(),
      // The last nodes to stop have no controller that could agree.
      'controlled.shutdown.enable': 'false',
    };
  }
}
