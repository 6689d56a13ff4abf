/** Fills the stores that every task can read from all partitions of their topics, and goes on doing so. */
import type { Client, Consumer, RecordBlock } from '@odradek/client/any-world';
import { Task } from '../task/task.ts';
import { groupsOf } from '../topology/groups.ts';
import type { Topology } from '../topology/topology.ts';
import type { SharedEnvironment } from './assigned-tasks.ts';
import { readToEnds } from './read-to-ends.ts';

export class GlobalStores {
  readonly task: Task;
  readonly #client: Client;
  readonly #consumer: Consumer;
  readonly #topics: readonly string[];

  constructor(client: Client, topology: Topology, environment: SharedEnvironment) {
    const groups = groupsOf(topology.nodes.values()).filter(({ isGlobal }) => isGlobal);
    const nodes = groups.flatMap((group) => group.nodes);
    const own = { ...environment, partition: 0 };
    this.task = new Task(topology, nodes, own);
    this.#topics = Array.from(this.task.topics);
    this.#client = client;
    this.#consumer = client.consumer({ autoOffsetReset: 'earliest' });
  }

  /** To be done before any task begins: they may expect what is there already. */
  async fill(): Promise<void> {
    if (this.#topics.length === 0) return;
    const topics = await this.#client.admin().describeTopics(this.#topics);
    const partitions = topics.flatMap(({ name: topic, partitions: each }) =>
      each.map(({ partition }) => ({ topic, partition })),
    );
    await readToEnds(this.#consumer, partitions, (block) => this.#take(block));
  }

  /** Takes in what has come since, without waiting for more. */
  async update(): Promise<void> {
    if (this.#topics.length === 0) return;
    for (const block of await this.#consumer.poll({ timeoutMs: 0 })) this.#take(block);
  }

  #take(block: RecordBlock): void {
    this.task.add(block.topic, block.cursor(), block.partition);
    while (this.task.process());
  }
}
