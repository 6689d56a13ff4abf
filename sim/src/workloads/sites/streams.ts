/** A Streams application with both sites in its bootstrap list. It numbers the events of each key, behind a repartition topic. */
import { serdes } from '@odradek/client/any-world';
import { KafkaStreams, StreamsBuilder } from '@odradek/streams/any-world';
import { snapshotDatabase } from '../../../../packages/streams/src/testing/snapshot-database.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { SimulatedRandom } from '../../engine/random.ts';
import { EVENTS } from './applications.ts';

export const NUMBERED = 'numbered';

export class NumberingApplication {
  readonly #instance: KafkaStreams;
  #failure: unknown;

  constructor(sites: readonly [Cluster, Cluster], random: SimulatedRandom) {
    const world = sites[0].simulation.machine('application-streams').boot();
    const texts = { key: serdes.string, value: serdes.string };
    const builder = new StreamsBuilder();
    builder
      .stream(EVENTS, texts)
      .groupBy((_, key) => key, texts)
      .aggregate(
        () => '0',
        (last, id) => `${id} is number ${Number(last.split(' ').at(-1)) + 1}`,
        { ...texts, store: 'last' },
      )
      .toStream()
      .to(NUMBERED, texts);
    const options = {
      applicationId: 'numbering',
      bootstrapServers: sites.map(({ bootstrapServers }) => bootstrapServers).join(),
      processingGuarantee: 'exactly_once_v2',
      commitIntervalMs: 100 + random.integer(400),
      stateDir: random.chance(0.5) ? '/state' : undefined,
      checkpointIntervalMs: random.integer(2000),
    } as const;
    this.#instance = new KafkaStreams(world, builder.build(), options, (directory) =>
      snapshotDatabase(world.disk, directory),
    );
    this.#instance.run().catch((error: unknown) => {
      this.#failure = error;
    });
  }

  throwIfFailed(): void {
    if (this.#failure !== undefined)
      throw new Error(`the Streams application has failed: ${this.#failure}`);
  }

  stop(): Promise<void> {
    return this.#instance.close();
  }
}
