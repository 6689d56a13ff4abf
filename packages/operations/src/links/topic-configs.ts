/** The settings that a linked topic gets from its source. */
import type { Admin, ConfigChange, ConfigEntry } from '@odradek/client/any-world';
import { forAll, type SyncRun } from './sync-run.ts';

type Configs = Readonly<Record<string, string>>;

/** These decide which records a topic takes and keeps, so they count also as defaults of the source's brokers. */
const decisive: ReadonlySet<string> = new Set([
  'cleanup.policy',
  'delete.retention.ms',
  'max.message.bytes',
  'message.timestamp.type',
  'min.compaction.lag.ms',
  'retention.bytes',
  'retention.ms',
]);

/** A century. The greatest number would overflow when a time is added to it. */
const FOR_EVER_MS = String(100 * 365 * 24 * 60 * 60 * 1000);
const SEGMENT_BYTES_MIN = 2 ** 20;
const INT_MAX = 2 ** 31 - 1;

const unlimited = (value: string): string => (Number(value) < 0 ? FOR_EVER_MS : value);
const within = (least: number, most: number) => (value: string) =>
  String(Math.min(Math.max(Number(value), least), most));

/**
 * Values that a source has and this cluster refuses get the one that means the same, or the nearest; null for the
 * default. Redpanda shows a limit that is turned off as -1, and Kafka before 4.0 allows smaller segments.
 */
const translations = new Map<string, (value: string) => string | null>([
  ['cleanup.policy', (value) => (value === 'none' ? '' : value)],
  ['compression.type', (value) => (value === 'none' ? 'uncompressed' : value)],
  ['delete.retention.ms', unlimited],
  ['max.compaction.lag.ms', unlimited],
  ['max.message.bytes', within(0, INT_MAX)],
  ['min.cleanable.dirty.ratio', (value) => (Number(value) < 0 ? null : value)],
  ['segment.bytes', within(SEGMENT_BYTES_MIN, INT_MAX)],
  ['segment.ms', unlimited],
]);

/** By topic, without those whose settings cannot be read. It leaves out settings that only the source has. */
export async function wantedConfigs(
  run: SyncRun,
  topics: readonly string[],
): Promise<Map<string, Configs>> {
  const defaults = new Map<string, string | null | undefined>();
  const isWanted = (entry: ConfigEntry): boolean => {
    const { name, value } = entry;
    if (value === null || (!isOwn(entry) && !decisive.has(name)) || isExcluded(run, name))
      return false;
    if (!defaults.has(name)) defaults.set(name, run.topicDefault(name));
    return defaults.get(name) !== undefined && (isOwn(entry) || defaults.get(name) !== value);
  };
  const described = await describe(run, run.source, topics);
  return new Map(
    described.map(({ name, entries }) => [
      name,
      Object.fromEntries(
        entries
          .map(translated)
          .filter(isWanted)
          .map((entry) => [entry.name, entry.value ?? '']),
      ),
    ]),
  );
}

/** Returns the topics that have the source's settings now. */
export async function alignConfigs(run: SyncRun, topics: readonly string[]): Promise<Set<string>> {
  const [wanted, present] = await Promise.all([
    wantedConfigs(run, topics),
    describe(run, run.target, topics),
  ]);
  const resources = present.flatMap(({ name, entries }) => {
    const configs = wanted.get(name);
    return configs === undefined
      ? []
      : ({ type: 'topic', name, changes: changesOf(run, entries, configs) } as const);
  });
  const aligned = await forAll(run, 'settings', resources, async (some) => {
    const changed = some.filter(({ changes }) => changes.length > 0);
    if (changed.length > 0) await run.target.alterConfigs(changed, { signal: run.signal });
    return some.map(({ name }) => name);
  });
  return new Set(aligned);
}

function changesOf(run: SyncRun, entries: readonly ConfigEntry[], wanted: Configs): ConfigChange[] {
  const own = new Map(entries.filter(isOwn).map(({ name, value }) => [name, value]));
  const removed = [...own.keys()].filter(
    (name) => !Object.hasOwn(wanted, name) && !isExcluded(run, name),
  );
  return [
    ...removed.map((name) => ({ name, operation: 'delete' }) as const),
    ...Object.entries(wanted).flatMap(([name, value]) =>
      own.get(name) === value ? [] : ({ name, operation: 'set', value } as const),
    ),
  ];
}

function describe(run: SyncRun, admin: Admin, topics: readonly string[]) {
  const resources = topics.map((name) => ({ type: 'topic', name }) as const);
  return forAll(run, 'settings', resources, (some) =>
    admin.describeConfigs(some, { signal: run.signal }),
  );
}

function translated(entry: ConfigEntry): ConfigEntry {
  const translate = translations.get(entry.name);
  return translate === undefined || entry.value === null
    ? entry
    : { ...entry, value: translate(entry.value) };
}

function isOwn({ source }: ConfigEntry): boolean {
  return source === 'DYNAMIC_TOPIC_CONFIG';
}

function isExcluded({ config }: SyncRun, name: string): boolean {
  return config['topic.properties.exclude'].matches(name);
}
