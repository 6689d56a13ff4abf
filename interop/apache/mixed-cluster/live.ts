/**
 * Apache Kafka's clients, which run while nodes are stopped, started and replaced: a producer with
 * acks=all, a group for each protocol that reads its records, and a copier with transactions. What
 * they report is verified.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@odradek/world/testing';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runJava } from '../../harness/programs/java.ts';
import { type Found, java, javaClasses } from '../../harness/programs/toolchains.ts';
import { Tool, type ToolEvent } from '../apache-tools/tool.ts';
import type { MixedCluster } from './cluster.ts';

export type Protocol = 'classic' | 'consumer' | 'share';

/** A verifiable producer, which sends numbers from 0. */
export class LiveProducer {
  readonly topic: string;
  readonly #cluster: MixedCluster;
  readonly #tool: Tool;

  static async start(cluster: MixedCluster, topic: string, perSecond = 400): Promise<LiveProducer> {
    const settings = join(temporaryFolder('producer'), 'producer.properties');
    // By default, this tool does not retry.
    const lines = ['retries=2147483647', 'enable.idempotence=true', 'batch.size=2048', 'acks=all'];
    writeFileSync(settings, lines.join('\n'));
    const tool = await Tool.start('VerifiableProducer', [
      ...['--bootstrap-server', cluster.bootstrap, '--topic', topic, '--acks', '-1'],
      ...['--throughput', String(perSecond), '--command-config', settings],
    ]);
    const producer = new LiveProducer(cluster, topic, tool);
    await producer.goesOn('it has begun');
    return producer;
  }

  private constructor(cluster: MixedCluster, topic: string, tool: Tool) {
    this.#cluster = cluster;
    this.topic = topic;
    this.#tool = tool;
  }

  get acknowledged(): number {
    return this.#tool.events('producer_send_success').length;
  }

  /** Waits for new acknowledgements. */
  async goesOn(since: string, count = 100): Promise<void> {
    const before = this.acknowledged;
    await this.#tool.until(`${since}: it goes on`, () => this.acknowledged >= before + count);
  }

  /** The longest time without an acknowledgement. */
  get longestGapMs(): number {
    const times = this.#tool
      .events('producer_send_success')
      .map((event) => Number(event['timestamp']));
    return times.reduce((gap, time, at) => Math.max(gap, time - (times[at - 1] ?? time)), 0);
  }

  /**
   * Stops it, and checks that all acknowledged records exist, once and in order. Returns all
   * records.
   */
  async verify(): Promise<readonly string[]> {
    await this.#tool.stop();
    const failed = this.#tool.events('producer_send_error');
    assert.equal(failed.length, 0, `sends that failed: ${JSON.stringify(failed[0])}`);
    const acknowledged = this.#tool
      .events('producer_send_success')
      .map((event) => Number(event['value']));
    const stored = await committedValues(this.#cluster, this.topic);
    const values = stored.map(Number);
    const unique = new Set(values);
    assert.equal(unique.size, values.length, `${this.topic}: records that are there twice`);
    const lost = acknowledged.filter((value) => !unique.has(value));
    assert.equal(lost.length, 0, `${this.topic}: lost ${lost.slice(0, 5)} of ${values.length}`);
    const inOrder = values.every((value, at) => at === 0 || value > (values[at - 1] ?? -1));
    assert.ok(inOrder, `${this.topic}: records in the order in which they were sent`);
    return stored;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#tool[Symbol.asyncDispose]();
  }
}

/** A verifiable consumer that is the only member of its group. */
export class LiveConsumer {
  readonly #tool: Tool;
  readonly #protocol: Protocol;

  static async start(
    cluster: MixedCluster,
    topic: string,
    protocol: Protocol,
  ): Promise<LiveConsumer> {
    const group = `${topic}-${protocol}`;
    const common = ['--bootstrap-server', cluster.bootstrap, '--topic', topic, '--group-id', group];
    if (protocol === 'share') {
      const share = ['--acknowledgement-mode', 'sync', '--offset-reset-strategy', 'earliest'];
      const tool = await Tool.start('VerifiableShareConsumer', [...common, ...share, '--verbose']);
      return new LiveConsumer(tool, protocol);
    }
    const args = ['--group-protocol', protocol, '--reset-policy', 'earliest'];
    return new LiveConsumer(
      await Tool.start('VerifiableConsumer', [...common, ...args, '--verbose']),
      protocol,
    );
  }

  private constructor(tool: Tool, protocol: Protocol) {
    this.#tool = tool;
    this.#protocol = protocol;
  }

  /** The distinct offsets that it has read. */
  get offsets(): ReadonlySet<number> {
    return new Set(this.#tool.events('record_data').map((event) => Number(event['offset'])));
  }

  async goesOn(since: string, count = 100): Promise<void> {
    const before = this.offsets.size;
    const what = `${since}: the ${this.#protocol} group goes on`;
    await this.#tool.until(what, () => this.offsets.size >= before + count);
  }

  /** Waits until it has read everything below the offset, then stops it. */
  async verify(endOffset: number): Promise<void> {
    const what = `the ${this.#protocol} group has all of ${endOffset}`;
    await this.#tool.until(what, () => this.offsets.size >= endOffset);
    await this.#tool.stop();
    if (this.#protocol !== 'share') return;
    const accepted = this.#tool
      .events('offsets_acknowledged')
      .filter((event) => event['success'] === true)
      .flatMap(offsetsOf);
    assert.equal(new Set(accepted).size, accepted.length, 'records acknowledged with success once');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#tool[Symbol.asyncDispose]();
  }
}

/** Copies a topic in transactions, some of which are aborted; see `Copier.java`. */
export async function startCopier(cluster: MixedCluster, from: string, to: string): Promise<Tool> {
  const found = await copierClasses();
  if (!found.ok) throw new Error(found.missing);
  return Tool.startWith(found.value, 'Copier', [cluster.bootstrap, from, to]);
}

async function copierClasses(): Promise<Found<string>> {
  const jars = await java();
  if (!jars.ok) return jars;
  const source = join(import.meta.dirname, 'Copier.java');
  return javaClasses('mixed-cluster', [source], jars.value);
}

/** The committed records, in order. */
async function committedValues(cluster: MixedCluster, topic: string): Promise<readonly string[]> {
  const args = ['--bootstrap-server', cluster.bootstrap, '--topic', topic];
  // Without a group, because joining one would use up the time limit.
  args.push('--partition', '0', '--offset', 'earliest');
  args.push('--isolation-level', 'read_committed', '--timeout-ms', '5000');
  const { stdout } = await runJava('org.apache.kafka.tools.consumer.ConsoleConsumer', args);
  return stdout.split('\n').filter((line) => line !== '');
}

/** Waits until the copy contains each value once and in order. */
export async function mustBeCopied(
  cluster: MixedCluster,
  original: readonly string[],
  to: string,
): Promise<void> {
  let copies: readonly string[] = [];
  await until(`${to} has ${original.length} copies`, async () => {
    copies = await committedValues(cluster, to);
    return copies.length >= original.length;
  });
  assert.equal(copies.length, original.length, `copies in ${to}`);
  assert.ok(copies.join() === original.join(), `${to} is the original`);
}

function offsetsOf(event: ToolEvent): readonly number[] {
  const partitions = event['partitions'];
  if (!Array.isArray(partitions)) return [];
  return partitions.flatMap((of: { offsets?: number[] }) => of.offsets ?? []);
}
