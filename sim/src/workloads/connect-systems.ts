/** The systems at both ends of a simulated Connect, and their connectors. */
import {
  RetriableError,
  type SourceRecord,
  sinkConnector,
  sourceConnector,
} from '@odradek/connect';
import type { World } from '@odradek/world';

export const NUMBERS = 'numbers';
export const LANES: readonly number[] = [0, 1, 2];
const BATCH_MAX = 5;

export class ConnectSystems {
  /** The source has the numbers from 1 up to this one in each lane. */
  last = 0;
  /** `LANE:NUMBER`, as the sink has flushed them. */
  readonly flushed: Set<string> = new Set();
  /** Like a replication slot, the source forgets what is committed. */
  readonly #forgotten = new Map<unknown, number>();

  /** What the sink has not got yet. */
  get missing(): readonly string[] {
    const numbers = Array.from({ length: this.last }, (_, index) => index + 1);
    const all = LANES.flatMap((lane) => numbers.map((number) => `${lane}:${number}`));
    return all.filter((value) => !this.flushed.has(value));
  }

  source({ clock, random }: World, onBatch: () => void): ReturnType<typeof sourceConnector> {
    const forgotten = this.#forgotten;
    const take = (reached: Map<number, number>) => this.#take(reached);
    return sourceConnector({
      name: 'Source',
      summary: 'Counts in each lane.',
      settings: {},
      supportsExactlyOnce: true,
      async *tasks(_, count) {
        yield Array.from({ length: count }, (_, task) => ({
          lanes: LANES.filter((lane) => lane % count === task).join(),
        }));
      },
      async *read({ properties, offsetOf, onCommitted, signal }) {
        onCommitted(({ lane }, { n }) => void forgotten.set(lane, Number(n)));
        const reached = new Map<number, number>();
        for (const lane of (properties['lanes'] ?? '').split(',').map(Number)) {
          const stored = Number((await offsetOf({ lane }))?.['n'] ?? 0);
          reached.set(lane, Math.max(stored, forgotten.get(lane) ?? 0));
        }
        for (;;) {
          await clock.sleep(random.integer(200), signal);
          const batch = take(reached);
          if (batch.length > 0) onBatch();
          yield batch;
        }
      },
    });
  }

  /** It keeps records in memory until a flush, and is slow or unavailable now and then. */
  sink({ clock, random }: World): ReturnType<typeof sinkConnector> {
    const wait = async (): Promise<void> => {
      await clock.sleep(random.integer(random.integer(50) === 0 ? 4000 : 50));
      if (random.integer(30) === 0) throw new RetriableError('the system is unavailable');
    };
    return sinkConnector({
      name: 'Sink',
      summary: 'Collects values.',
      settings: {},
      open: () => {
        const kept: string[] = [];
        return {
          async write(records) {
            await wait();
            kept.push(...records.map(({ value }) => String(value)));
          },
          flush: async () => {
            await wait();
            for (const value of kept.splice(0)) this.flushed.add(value);
          },
        };
      },
    });
  }

  #take(reached: Map<number, number>): readonly SourceRecord[] {
    return [...reached].flatMap(([lane, before]) => {
      const length = Math.min(BATCH_MAX, this.last - before);
      reached.set(lane, before + length);
      return Array.from({ length }, (_, index) => ({
        topic: NUMBERS,
        partition: lane,
        value: `${lane}:${before + index + 1}`,
        sourcePartition: { lane },
        sourceOffset: { n: before + index + 1 },
      }));
    });
  }
}
