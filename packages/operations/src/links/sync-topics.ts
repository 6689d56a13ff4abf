/** Creates and links the source's new topics, and gives linked ones its partitions and settings. */
import {
  ClientError,
  type LinkedTopicStatus,
  type LinkStatus,
  SpecialTime,
  type TopicDescription,
} from '@odradek/client/any-world';
import { REMOTE_METADATA_TOPIC } from '@odradek/machines/cluster';
import { ZERO_UUID } from '@odradek/wire';
import { isSameTopic, type SyncReport } from '@odradek/wire/links';
import { describeTopicRoles } from '../topics/roles.ts';
import { VIEW_PREFIX } from '../topics/views.ts';
import { inPortions } from './chosen-topics.ts';
import { isChosen } from './settings.ts';
import { type AclScope, narrowAcls } from './sync-acls.ts';
import { attempt, forAll, linksAtSource, type SyncRun } from './sync-run.ts';
import { alignConfigs, wantedConfigs } from './topic-configs.ts';

interface SyncedTopics extends Pick<SyncReport, 'existing' | 'skipped'> {
  /** Those that are copied from the topic that the source has now. */
  readonly followed: readonly LinkedTopicStatus[];
  readonly scope: AclScope;
  /** Those that the link would take if not all its topics were promoted. */
  readonly late: readonly string[];
  readonly hasRegistry: boolean;
}

interface NewTopics {
  readonly unused: readonly Pair[];
  readonly missing: readonly TopicDescription[];
}

interface Pair {
  readonly theirs: TopicDescription;
  readonly own: Pick<TopicDescription, 'name' | 'id'> & { readonly partitionCount: number };
}

/** A copy of these would make a service here read-only, or run the source's connectors a second time. */
const serviceRoles = /^(schemas|connect-.*|sql-catalog|gateway-keys)$/;
const REACH_MS_MAX = 5000;

export async function syncTopics(run: SyncRun): Promise<SyncedTopics> {
  const { source, target, config, signal } = run;
  await reachSource(run);
  const all = await source.describeTopics(undefined, { signal });
  const roles = await describeTopicRoles(source, { signal });
  const isOfService = (name: string): boolean =>
    !config['topics.include'].names(name) &&
    (serviceRoles.test(roles.roleOf(name)) ||
      name.startsWith(VIEW_PREFIX) ||
      name === REMOTE_METADATA_TOPIC);
  const matching = all.filter(
    ({ name, isInternal }) => !isInternal && isChosen(config, 'topics', name),
  );
  const linked = await linkedTopicsOf(run);
  const here = new Map(
    (await target.describeTopics(undefined, { signal })).map((each) => [each.name, each]),
  );
  const pairs = pairsOf(all, here);
  if (await isItself(run, pairs)) throw new ClientError('the source is this cluster');
  const isFollowed = ({ name, id }: TopicDescription): boolean => {
    const topic = linked.get(name);
    return topic !== undefined && topic.state !== 'stopped' && isSameTopic(topic.sourceTopicId, id);
  };
  const wanted = new Set(matching.filter(({ name }) => !isOfService(name)));
  const others = pairs.filter(
    ({ theirs }) =>
      wanted.has(theirs) && (linked.get(theirs.name)?.state ?? 'stopped') === 'stopped',
  );
  const missing = [...wanted].filter(({ name }) => !here.has(name) && !run.wasPromoted(name));
  const atSource = others.length + missing.length > 0 ? await statusesAtSource(run) : [];
  const { unused, existing } = await sortOut(run, others, atSource);
  const following = pairs.filter(({ theirs }) => isFollowed(theirs));
  const echoes = copiedFromHere(run, atSource, here);
  const fresh = { unused, missing: missing.filter(({ name }) => !echoes.has(name)) };
  const freshNames = [...unused.map(({ own }) => own), ...fresh.missing].map(({ name }) => name);
  const isFinished = isAllPromoted(run, linked, all);
  const mayAdd = !isFinished && (await areGuarded(run, scopeOf(linked, here), freshNames));
  const added = await follow(run, following, mayAdd ? fresh : { unused: [], missing: [] });
  const now = added.length > 0 ? await linkedTopicsOf(run) : linked;
  const ids = new Map(all.map(({ name, id }) => [name, id]));
  return {
    followed: [...now.values()].filter(
      ({ name, state, sourceTopicId }) =>
        state !== 'stopped' && ids.has(name) && isSameTopic(sourceTopicId, ids.get(name)),
    ),
    scope: scopeOf(now, here),
    late: isFinished ? freshNames : [],
    existing,
    skipped: matching.flatMap(({ name }) => (isOfService(name) ? name : [])),
    hasRegistry: all.some(({ name }) => roles.roleOf(name) === 'schemas'),
  };
}

function pairsOf(
  all: readonly TopicDescription[],
  here: ReadonlyMap<string, TopicDescription>,
): Pair[] {
  return all.flatMap((theirs) => {
    const own = here.get(theirs.name);
    return own === undefined
      ? []
      : { theirs, own: { ...own, partitionCount: own.partitions.length } };
  });
}

/** The source then decides nothing here any more, until a failback. The promoted topics may have been deleted. */
function isAllPromoted(
  run: SyncRun,
  linked: ReadonlyMap<string, LinkedTopicStatus>,
  atSource: readonly TopicDescription[],
): boolean {
  if (linked.size === 0) return atSource.some(({ name }) => run.wasPromoted(name));
  return linked.values().every(({ state }) => state === 'stopped');
}

/** A copy whose topic is gone from the source still has its records, so it counts as followed. */
function scopeOf(
  linked: ReadonlyMap<string, LinkedTopicStatus>,
  here: ReadonlyMap<string, TopicDescription>,
): AclScope {
  const topics = [...linked.values()];
  return {
    followed: topics.flatMap(({ name, state }) => (state === 'stopped' ? [] : name)),
    promoted: topics.flatMap(({ name, state }) => (state === 'stopped' ? name : [])),
    topicIds: new Set(here.values().map(({ id }) => id)),
  };
}

/** New topics wait until the source's denials and revocations are in force here. */
async function areGuarded(
  run: SyncRun,
  scope: AclScope,
  names: readonly string[],
): Promise<boolean> {
  if (names.length === 0) return true;
  const withNew = { ...scope, followed: [...scope.followed, ...names] };
  const narrowed = () => narrowAcls(run, withNew).then(() => true);
  return (await attempt(run, 'new topics wait for their ACLs', narrowed)) ?? false;
}

/** Returns the topics that it has added to the link. */
async function follow(
  run: SyncRun,
  following: readonly Pair[],
  { unused, missing }: NewTopics,
): Promise<Pair[]> {
  const aligned = await alignConfigs(
    run,
    [...following, ...unused].map(({ own }) => own.name),
  );
  const created = await createTopics(run, missing);
  const added = [...unused.filter((pair) => aligned.has(pair.own.name)), ...created];
  await link(run, added);
  await addPartitions(run, [...following, ...added]);
  return added;
}

/** With less patience than other requests, since somebody may wait to hear that an address is wrong. */
async function reachSource({ source, signal }: SyncRun): Promise<void> {
  await source.links.areSupported({ signal, timeoutMs: REACH_MS_MAX }).catch((error: unknown) => {
    throw error instanceof ClientError
      ? new ClientError(`the source cannot be asked: ${error.message}`)
      : error;
  });
}

/** Clusters that were set up from one example have the same id, so that alone proves nothing. */
async function isItself(
  { source, target, signal }: SyncRun,
  pairs: readonly Pair[],
): Promise<boolean> {
  if (pairs.length > 0) return pairs.some(({ theirs, own }) => theirs.id === own.id);
  const [there, here] = await Promise.all(
    [source, target].map((admin) => admin.describeCluster({ signal })),
  );
  const addressesOf = (cluster: typeof here): string =>
    JSON.stringify([
      cluster?.clusterId,
      cluster?.brokers.map(({ host, port }) => `${host}:${port}`).sort(),
    ]);
  return addressesOf(there) === addressesOf(here);
}

async function linkedTopicsOf({
  target,
  link,
  signal,
}: SyncRun): Promise<Map<string, LinkedTopicStatus>> {
  const [status] = await target.links.describe(link, { signal });
  return new Map(status?.topics.map((topic) => [topic.name, topic]));
}

/**
 * Of the topics that exist on both sides. One that never had a record is linked like a new one: an earlier
 * sync or a client that came too early has created it.
 */
async function sortOut(
  run: SyncRun,
  pairs: readonly Pair[],
  linksThere: readonly LinkStatus[],
): Promise<{ unused: Pair[]; existing: SyncReport['existing'] }> {
  if (pairs.length === 0) return { unused: [], existing: [] };
  const { target, signal } = run;
  const copies = linksThere
    .flatMap(({ topics }) => topics)
    .filter(({ sourceTopicId }) => sourceTopicId !== ZERO_UUID);
  const atSource = new Map(copies.map((topic) => [topic.sourceTopicId, topic]));
  const ofOtherLinks = await target.links.list({ signal });
  const taken = new Set(ofOtherLinks.flatMap(({ topics }) => topics.map(({ name }) => name)));
  const stateThere = ({ own }: Pair) => atSource.get(own.id)?.state;
  // What the source copies from here would be read-only on both sides.
  const free = pairs.filter((pair) => (stateThere(pair) ?? 'stopped') === 'stopped');
  const candidates = free.filter(
    ({ own, theirs }) =>
      !taken.has(own.name) &&
      !run.wasPromoted(own.name) &&
      own.partitionCount <= theirs.partitions.length,
  );
  const ends = await target.listOffsets(
    candidates.flatMap(({ own: { name: topic, partitionCount } }) =>
      Array.from({ length: partitionCount }, (_, partition) => ({
        topic,
        partition,
        timestamp: SpecialTime.latest,
      })),
    ),
    { signal },
  );
  const used = new Set(ends.flatMap(({ topic, offset }) => (offset > 0 ? topic : [])));
  const unused = new Set(candidates.filter(({ own }) => !used.has(own.name)));
  const existing = free
    .filter((pair) => !unused.has(pair))
    .map((pair) => ({
      name: pair.own.name,
      topicId: pair.own.id,
      sourceTopicId: pair.theirs.id,
      wasPromoted: run.wasPromoted(pair.own.name),
      isOriginal: stateThere(pair) === 'stopped',
      hasMorePartitions: pair.own.partitionCount > pair.theirs.partitions.length,
    }));
  return { unused: [...unused], existing };
}

async function statusesAtSource(run: SyncRun): Promise<readonly LinkStatus[]> {
  if ((await linksAtSource(run)).length === 0) return [];
  // From all brokers, since one may not have heard of a promotion yet.
  return run.source.links.describe(undefined, { signal: run.signal });
}

/** The source's read-only copies of this cluster's topics. One that was deleted here must not come back from there. */
function copiedFromHere(
  run: SyncRun,
  linksThere: readonly LinkStatus[],
  here: ReadonlyMap<string, TopicDescription>,
): ReadonlySet<string> {
  const isFromHere = ({ name, sourceTopicId }: LinkedTopicStatus): boolean =>
    here.get(name)?.id === sourceTopicId || run.wasPromoted(name);
  return new Set(
    linksThere
      .flatMap(({ topics }) => (topics.some(isFromHere) ? topics : []))
      .flatMap(({ name, state }) => (state === 'stopped' ? [] : name)),
  );
}

async function addPartitions(run: SyncRun, pairs: readonly Pair[]): Promise<void> {
  const { target, link: name, signal } = run;
  for (const { own, theirs } of pairs) {
    if (own.partitionCount >= theirs.partitions.length) continue;
    const partitions = [{ partition: theirs.partitions.length - 1, fromOffset: 0 }];
    const change = { name: own.name, topicId: own.id, partitions };
    await attempt(run, 'partitions', () =>
      target.links.alterTopics(name, 'grow', [change], { signal }),
    );
  }
}

/** With their settings, since a shorter retention of this cluster would delete what is copied. */
async function createTopics(run: SyncRun, topics: readonly TopicDescription[]): Promise<Pair[]> {
  if (topics.length === 0) return [];
  const { target, signal } = run;
  const configs = await wantedConfigs(
    run,
    topics.map(({ name }) => name),
  );
  const { brokers } = await target.describeCluster({ signal });
  const newTopicOf = ({ name, partitions }: TopicDescription) => ({
    name,
    partitions: partitions.length,
    replicationFactor: Math.max(
      run.defaultReplicationFactor(),
      Math.min(partitions[0]?.replicas.length ?? 1, brokers.length),
    ),
    configs: configs.get(name),
  });
  const known = topics.filter(({ name }) => configs.has(name));
  const valid = await forAll(run, 'topics', known, async (some) => {
    await target.createTopics(some.map(newTopicOf), { signal, validateOnly: true });
    return some;
  });
  const pairs: Pair[] = [];
  for (const some of inPortions(valid)) {
    const created = await attempt(run, 'topics', () =>
      target.createTopics(some.map(newTopicOf), { signal }),
    );
    for (const { name, id, partitions: partitionCount } of created ?? []) {
      const theirs = some.find((each) => each.name === name);
      if (theirs !== undefined) pairs.push({ theirs, own: { name, id, partitionCount } });
    }
  }
  return pairs;
}

async function link(run: SyncRun, pairs: readonly Pair[]): Promise<void> {
  const { target, link: name, signal } = run;
  const topics = pairs.map(({ own, theirs }) => ({
    name: own.name,
    topicId: own.id,
    sourceTopicId: theirs.id,
    partitions: theirs.partitions,
  }));
  for (const some of inPortions(topics)) {
    const changes = some.map((topic) => ({ ...topic, partitions: [] }));
    await attempt(run, 'topics', () => target.links.alterTopics(name, 'add', changes, { signal }));
  }
}
