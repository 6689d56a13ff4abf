/**
 * A part of the suite "streams": an application goes from Java to TypeScript and back. Each of the two
 * continues with the offsets, the internal topics and the counts of the other.
 */
import type { ChildProcess } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Client, serdes } from '@odradek/client';
import { count, KafkaStreams, StreamsBuilder, type Topology } from '@odradek/streams';

const LINE_COUNT = 600;
const WORDS_PER_LINE = 5;
const GIVE_UP_AFTER_MS = 90_000;

interface HandoverSetting {
  readonly bootstrapServers: string;
  readonly folder: string;
  readonly input: string;
  readonly output: string;
  readonly applicationId: string;
  /** Writes the lines of a file to the input. */
  write(file: string): Promise<unknown>;
  startJava(): Promise<ChildProcess>;
  stopJava(application: ChildProcess): Promise<unknown>;
}

/** Has the same text counted three times, and returns how often each word must be counted. */
export async function handOver(setting: HandoverSetting): Promise<ReadonlyMap<string, number>> {
  const { bootstrapServers } = setting;
  const { file, words } = writeLines(setting.folder);
  await using client = new Client({ bootstrapServers });
  const countOnce = async (round: number): Promise<void> => {
    await setting.write(file);
    await isCounted(client, setting, round * LINE_COUNT * WORDS_PER_LINE);
  };
  const first = await setting.startJava();
  await countOnce(1);
  await setting.stopJava(first);
  await whileOursRuns(setting, () => countOnce(2));
  const last = await setting.startJava();
  await countOnce(3);
  await setting.stopJava(last);
  return new Map(Array.from(words, ([word, count]) => [word, 3 * count]));
}

async function whileOursRuns(setting: HandoverSetting, task: () => Promise<void>): Promise<void> {
  const { applicationId, bootstrapServers } = setting;
  await using ours = new KafkaStreams(wordCount(setting), { applicationId, bootstrapServers });
  // It only ends by itself if it fails.
  await Promise.race([ours.run(), task()]);
}

/** The topology of `WordCount.java`. */
function wordCount({ input, output }: HandoverSetting): Topology {
  const texts = { key: serdes.string, value: serdes.string };
  const builder = new StreamsBuilder();
  builder
    .stream(input, texts)
    .flatMapValues((line) => line?.toLowerCase().split(/\W+/) ?? [])
    .filter((word) => word !== '')
    .groupBy((word) => word, { ...texts, name: 'words' })
    .count({ store: 'counts' })
    .toStream()
    .to(output, { key: serdes.string, value: count });
  return builder.build();
}

async function isCounted(
  client: Client,
  { output }: HandoverSetting,
  count: number,
): Promise<void> {
  const [topic] = await client.admin().describeTopics([output]);
  const partitions = (topic?.partitions ?? []).map(({ partition }) => ({
    topic: output,
    partition,
  }));
  await using consumer = client.consumer();
  const giveUpMs = performance.now() + GIVE_UP_AFTER_MS;
  for (;;) {
    const ends = await consumer.endOffsets(partitions);
    const sum = ends.reduce((all, { offset }) => all + offset, 0);
    if (sum >= count) return;
    if (performance.now() > giveUpMs) throw new Error(`only ${sum} of ${count} words are counted`);
    await delay(100);
  }
}

function writeLines(folder: string): { file: string; words: ReadonlyMap<string, number> } {
  const words = new Map<string, number>();
  const lines = Array.from({ length: LINE_COUNT }, (_, line) =>
    Array.from({ length: WORDS_PER_LINE }, (__, place) => {
      const word = `word${(line * (place + 1)) % 97}`;
      words.set(word, (words.get(word) ?? 0) + 1);
      return word;
    }).join(' '),
  );
  const file = join(folder, 'handover');
  writeFileSync(file, lines.join('\n'));
  return { file, words };
}
