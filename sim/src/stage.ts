/** Three brokers for scenarios that are written step by step, as an operator would act. */
import test from 'node:test';
import { resetMetadata } from '@odradek/broker';
import type { Encodable, MessageDefinition } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { ReportFields } from '@odradek/world';
import type { Mark } from '@odradek/world/marks';
import type { Question } from './cluster/asker.ts';
import { Cluster } from './cluster/cluster.ts';
import { DATA } from './cluster/node.ts';
import { Probes } from './cluster/probes.ts';
import { SimulatedDisk } from './disk/disk.ts';
import type { DiskImage } from './disk/image.ts';
import type { SimulatedWorld } from './machine/machine.ts';
import { Simulation } from './machine/simulation.ts';
import { WrittenPartition } from './operations/partition.ts';
import { Site } from './operations/site.ts';
import { Voters } from './operations/voters.ts';
import { createTopic } from './requests/questions.ts';

export const ALL: number[] = [1, 2, 3];

export class Stage {
  readonly cluster: Cluster;
  readonly site: Site;
  readonly partition: WrittenPartition;
  readonly #voters: Voters;
  #shell: SimulatedWorld | undefined;

  constructor(controllerCount: number, moreSettings: Readonly<Record<string, string>> = {}) {
    const probes = new Probes();
    const settings = {
      'log.retention.check.interval.ms': '5000',
      'metadata.log.max.snapshot.interval.ms': '100000',
      'log.set.aside.retention.ms': '30000',
      ...moreSettings,
    };
    const options = { nodeCount: 3, controllerCount, settings, probes };
    this.cluster = new Cluster(new Simulation({ seed: 1 }), options);
    this.site = new Site(this.cluster, probes);
    this.#voters = new Voters(this.site, {
      areInLog: moreSettings['controller.quorum.voters'] === '',
    });
    this.#voters.format();
    this.partition = new WrittenPartition(this.site, { topic: 't', partition: 0 });
  }

  async create(name: string, replicas: number[]): Promise<void> {
    const configs = { 'min.insync.replicas': '1' };
    await createTopic(this.site.connect(), { name, partitionCount: 1, replicas, configs });
  }

  async write(count = 3): Promise<void> {
    for (let i = 0; i < count; i++) await this.partition.writeOne();
  }

  async stop(ids: number[], how: 'clean' | 'kill' = 'clean'): Promise<void> {
    await Promise.all(ids.map((id) => this.site.stop(this.cluster.node(id), how)));
  }

  async start(ids: number[]): Promise<void> {
    const nodes = ids.map((id) => this.cluster.node(id));
    for (const node of nodes) this.site.start(node);
    await this.site.untilUp(nodes);
  }

  disk(id: number): DiskImage {
    const { image } = this.cluster.node(id).machine.drive;
    return image.after({ type: 'kill' }, this.cluster.simulation.random);
  }

  /** For another process on the machine of a running node. */
  liveDisk(id: number): SimulatedDisk {
    const { drive } = this.cluster.node(id).machine;
    return new SimulatedDisk({
      drive,
      process: (this.#shell ??= this.cluster.client('shell')).process,
      nowMs: () => 0,
    });
  }

  async backUp(id: number): Promise<DiskImage> {
    await this.stop([id]);
    const copy = this.disk(id);
    await this.start([id]);
    await this.partition.checkServed();
    return copy;
  }

  replaceDisk(id: number, image?: DiskImage): void {
    const node = this.cluster.node(id);
    node.machine.drive.replace(image ?? this.#voters.emptyDisk(node));
  }

  async resetMetadata(id: number): Promise<void> {
    const { machine } = this.cluster.node(id);
    await resetMetadata(machine.boot(), DATA);
    machine.kill();
  }

  async recover(): Promise<void> {
    const body = { electionType: 1, topicPartitions: null, timeoutMs: 5000 };
    await this.send({ ...wire.electLeaders, version: 2 }, body);
  }

  /** Tries one broker after the other. */
  send<Request extends MessageDefinition>(
    question: Question<Request, MessageDefinition>,
    body: Encodable<Request>,
  ): Promise<void> {
    return this.site.until('a broker responds', async () => {
      await this.site.connect().ask(question, body);
      return undefined;
    });
  }

  /** Waits for a line in the log of any node, and returns its fields. */
  async logged(pattern: RegExp): Promise<ReportFields> {
    await this.site.until('it is logged', () =>
      this.findLogged(pattern) ? undefined : String(pattern),
    );
    return this.findLogged(pattern) ?? {};
  }

  /** The fields of such a line, if a node has logged one. */
  findLogged(pattern: RegExp): ReportFields | undefined {
    return this.cluster.nodes
      .flatMap(({ lines }) => lines)
      .find(({ message, fields }) => pattern.test(`${message} ${String(fields['reason'])}`))
      ?.fields;
  }

  /** Waits until nodes have reached these rare branches. */
  async reached(...marks: Mark[]): Promise<void> {
    const { trace } = this.cluster.simulation;
    await this.site.until('a mark is reached', () => marks.find((mark) => !trace.marks.has(mark)));
  }

  get leader(): number | undefined {
    return this.site.stateOf(this.partition)?.leader;
  }
}

export function scenario(
  name: string,
  controllerCount: number,
  play: (stage: Stage) => Promise<void>,
  settings: Readonly<Record<string, string>> = {},
): void {
  void test(name, async () => {
    const stage = new Stage(controllerCount, settings);
    const task = () => stage.cluster.start().then(() => play(stage));
    await stage.cluster.simulation.play(task, { untilMs: 600_000 });
  });
}
