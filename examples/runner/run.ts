/** One run of an example: what its `main.ts` can start, feed and check. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client, ConsumerRecord, Deserializers } from '@odradek/client';
import { type Cluster, odradekCommand, type Place } from './cluster.ts';
import { Connectors } from './connectors.ts';
import { ExampleError } from './error.ts';
import { lagOf } from './lag.ts';
import { Program } from './program.ts';
import { PARTITION_COUNT } from './topics.ts';

/** A wait fails after this long without a change in what it sees. */
const PATIENCE_MS = 120_000;
const PROGRESS_MS = 15_000;
const STEP_COUNT = 100;
const DOWN_MS = 1000;

type Source<Key, Value> = { readonly topics: string } & Deserializers<Key, Value>;

export interface RunParts extends Place {
  readonly sources: string;
  readonly cluster: Cluster;
  readonly client: Client;
  /** The example's own options. */
  readonly options: Readonly<Record<string, string | undefined>>;
  /** How long feeding the data takes. */
  readonly feedMs: number;
  readonly hasKills: boolean;
}

export class Run implements AsyncDisposable {
  readonly cluster: Cluster;
  readonly client: Client;
  readonly connectors: Connectors;
  readonly options: RunParts['options'];
  /** A temporary one, in which the programs run. */
  readonly directory: string;
  readonly #parts: RunParts;
  readonly #programs: Program[] = [];
  readonly #deferred = new AsyncDisposableStack();
  #hasResult = false;

  constructor(parts: RunParts) {
    this.#parts = parts;
    this.cluster = parts.cluster;
    this.client = parts.client;
    this.options = parts.options;
    this.directory = parts.directory;
    this.connectors = new Connectors(parts.cluster.connectUrl);
  }

  /** For what has to be undone when the run ends, after its programs and connectors have stopped. */
  defer(undo: () => void | Promise<void>): void {
    this.#deferred.defer(undo);
  }

  freePort(): Promise<number> {
    return this.#parts.ports.take();
  }

  /** Runs a file of the example, or another command, with `BOOTSTRAP_SERVERS` and `REGISTRY_URL`. */
  start(name: string, env: Record<string, string> = {}, command?: [string, ...string[]]): Program {
    const { bootstrapServers, registryUrl } = this.cluster;
    const program = new Program({
      ...this.#parts,
      name,
      command: command ?? [process.execPath, join(this.#parts.sources, name)],
      env: { BOOTSTRAP_SERVERS: bootstrapServers, REGISTRY_URL: registryUrl, ...env },
      // A service logs each request.
      onLine: (line) => line.includes(' INFO audit ') || this.say(`${name}: ${line}`),
    });
    this.#programs.push(program);
    return program;
  }

  /** Starts a gateway for the cluster, which pages of this origin may call. Returns its URL. `--kills` spares it. */
  async startGateway(origin: string): Promise<string> {
    const url = `http://127.0.0.1:${await this.freePort()}`;
    const command = odradekCommand(
      'gateway',
      `--bootstrap-server=${this.cluster.bootstrapServers}`,
      `--listener=${url}`,
      `--override=gateway.allowed.origins=${origin}`,
    );
    const program = new Program({ ...this.#parts, name: 'the gateway', command, env: {} });
    this.defer(() => program.stop());
    await this.until('the gateway to start', () => fetch(`${url}/health`));
    return url;
  }

  say(text: string): void {
    console.log(`${(performance.now() / 1000).toFixed(1).padStart(5)} s  ${text}`);
  }

  /** The committed records of a topic from its start, and then the new ones as they come. */
  follow<Key, Value>(source: Source<Key, Value>): AsyncIterable<ConsumerRecord<Key, Value>> {
    return this.client.consumer({
      ...source,
      autoOffsetReset: 'earliest',
      isolation: 'read_committed',
    });
  }

  /** The committed records that a topic has now. */
  read<Key, Value>(source: Source<Key, Value>): Promise<ConsumerRecord<Key, Value>[]> {
    return Array.fromAsync(this.client.replay(source));
  }

  /** Prints results as they come. `describe` returns undefined for one that is not worth a line. */
  show<Item>(items: AsyncIterable<Item>, describe: (item: Item) => string | undefined): void {
    const print = async (): Promise<void> => {
      for await (const item of items) {
        const text = describe(item);
        if (text === undefined) continue;
        this.#hasResult = true;
        this.say(`→ ${text}`);
      }
    };
    print().catch(this.#parts.onFailure);
  }

  /**
   * Sends the items in order, slowly enough to watch. Halfway, once there is a result, it calls
   * `midway`. With `--kills` it then kills a node and the applications, while it goes on sending.
   */
  async feed<Item>(
    items: readonly Item[],
    send: (item: Item) => unknown,
    midway?: () => unknown,
  ): Promise<void> {
    const startOf = (step: number): number => Math.floor((items.length * step) / STEP_COUNT);
    let killing: Promise<void> | undefined;
    for (let step = 0; step < STEP_COUNT; step++) {
      if (step === STEP_COUNT / 2 && (midway !== undefined || this.#parts.hasKills)) {
        await this.until('a first result', () => assert(this.#hasResult));
        await midway?.();
        if (this.#parts.hasKills) killing = this.#kill();
      }
      const sent = items.slice(startOf(step), startOf(step + 1)).map((item) => send(item));
      await Promise.all([...sent, sleep(this.#parts.feedMs / STEP_COUNT)]);
    }
    await killing;
  }

  /**
   * Data that ends would leave its last windows open. A record without a value in each partition
   * tells the application that this time has come, as later traffic would.
   */
  async advanceTime(topic: string, timestamp: number): Promise<void> {
    await using producer = this.client.producer();
    for (let partition = 0; partition < PARTITION_COUNT; partition++)
      await producer.send({ topic, partition, timestamp, key: 'time', value: null });
  }

  /** Waits until the group has committed all records of these topics and of its repartition topics. */
  async caughtUp(groupId: string, topics: readonly string[]): Promise<void> {
    await this.until(`${groupId} to catch up`, async () => {
      const lag = await lagOf(this.client, groupId, topics);
      assert(lag === 0, `it is ${lag} records behind`);
    });
  }

  /** Waits until `find` gives the expected value. */
  async expect<Value>(what: string, find: () => Value | Promise<Value>, expected: Value) {
    await this.until(what, async () => assert.deepEqual(await find(), expected));
    this.say(`ok: ${what}`);
  }

  /** Repeats `check` until it does not throw. */
  async until<Value>(what: string, check: () => Value | Promise<Value>): Promise<Value> {
    let [last, dueMs, progressMs] = ['', 0, performance.now() + PROGRESS_MS];
    for (; ; await sleep(200)) {
      try {
        return await check();
      } catch (error) {
        if (error instanceof ExampleError) throw error;
        const [message, nowMs] = [String(error), performance.now()];
        if (message !== last) [last, dueMs] = [message, nowMs + PATIENCE_MS];
        if (nowMs > dueMs) throw new ExampleError(`waited in vain for: ${what}\n${message}`);
        if (nowMs < progressMs) continue;
        progressMs = nowMs + PROGRESS_MS;
        this.say(`still waiting for: ${what}`);
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The nodes of the example's own cluster take their connectors with them.
    if (!this.cluster.isOwn) this.defer(() => this.connectors.deleteAll());
    await Promise.all(this.#programs.map((program) => program.stop()));
    await this.#deferred.disposeAsync();
  }

  async #kill(): Promise<void> {
    const victims = [...this.cluster.programs.slice(-1), ...this.#programs].filter(
      ({ isRunning }) => isRunning,
    );
    this.say(`kill -9: ${victims.map(({ name }) => name).join(', ')}`);
    await Promise.all(victims.map((program) => program.stop('SIGKILL')));
    await sleep(DOWN_MS);
    for (const program of victims) program.start();
  }
}
