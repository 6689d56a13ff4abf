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
      Object.fromEntries(entries.filter(isWanted).map((entry) => [entry.name, entry.value ?? ''])),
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

function isOwn({ source }: ConfigEntry): boolean {
  return source === 'DYNAMIC_TOPIC_CONFIG';
}

function isExcluded({ config }: SyncRun, name: string): boolean {
  return config['topic.properties.exclude'].matches(name);
}
