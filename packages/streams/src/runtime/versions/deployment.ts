/** Compares this version of an application with the one that ran last, and records when it takes over. */
import {
  type Client,
  isBrokerError,
  isRetriableError,
  type TopicPartition,
  UsageError,
  type WaitOptions,
} from '@odradek/client/any-world';
import type { Clock, Report } from '@odradek/world';
import { sizesOf } from '../group/topic-sizes.ts';
import { findBounds, type LogBounds, nameOf } from '../log-bounds.ts';
import type { StreamsSettings } from '../options.ts';
import { type Subtopology, topicsWithPartitioner } from '../subtopologies.ts';
import { findBackdated } from './backdated-rows.ts';
import { changesBetween } from './changes.ts';
import { type DeployedApplication, readDeployed } from './deployed.ts';
import { type PlacedKey, readFirstKeys, readLastKeys, schemaIdOf } from './key-samples.ts';
import type { KeySchemas } from './key-schemas.ts';
import {
  isInput,
  type Manifest,
  manifestOf,
  neededPartitions,
  repartitionsOf,
  retentionSettings,
  unloggedStoresOf,
} from './manifest.ts';
import { addedRepartitionOf } from './moved-keys.ts';
import { ownersOf } from './owners.ts';
import { UNEQUAL_INPUTS } from './rules/partitioning.ts';
import { OFFSETS_MISSING } from './rules/store-notes.ts';
import { refusalOf, type StateChange } from './state-change.ts';
import type { StoreSubjects } from './store-subjects.ts';
import { isSameManifest } from './stored-manifest.ts';
import { findUnreadable, type TrialReaders } from './stored-values.ts';
import { versionTopicOf, writeManifest } from './version-log.ts';
import { findForeignSchemas, type SchemaFinders } from './written-schemas.ts';

interface DeploymentParts {
  readonly client: Client;
  readonly clock: Clock;
  readonly report: Report;
  readonly settings: StreamsSettings;
  readonly subtopologies: readonly Subtopology[];
  readonly keySchemas: KeySchemas;
  readonly readers: TrialReaders;
  readonly finders: SchemaFinders;
  readonly subjects: StoreSubjects;
  readonly options: WaitOptions;
}

interface Comparison {
  readonly hasOffsets: boolean;
  readonly progress: string | undefined;
  readonly deployed: DeployedApplication<Manifest>;
  readonly next: Manifest;
  readonly changes: readonly StateChange[];
}

const LOOKS_MAX = 20;
const LOOK_PAUSE_MS = 100;
const NO_VERSION: Manifest = { subtopologies: [], stores: [] };
const WARNINGS_AT_START = new Map([
  // It holds for every start, and not only for that of a new version.
  [UNEQUAL_INPUTS.id, 'the state of a key may be split'],
  // At the takeover the group has members again, so this cannot be told any more.
  [OFFSETS_MISSING.id, 'the input may be processed again'],
]);

export class Deployment {
  readonly #parts: DeploymentParts;
  /** Of the changelogs and repartition topics, as of the last takeover. */
  #topicIds: ReadonlyMap<string, string | undefined> = new Map();
  #sizesAtStart: ReadonlyMap<string, number> | undefined;

  constructor(parts: DeploymentParts) {
    this.#parts = parts;
  }

  async check(): Promise<readonly StateChange[]> {
    return (await this.#compare()).changes;
  }

  /** Whether the partition was added to its topic after this instance had started. */
  isAdded({ topic, partition }: TopicPartition): boolean {
    return partition >= (this.#sizesAtStart?.get(topic) ?? Number.POSITIVE_INFINITY);
  }

  /** Complete once this instance has taken over. */
  subjectsOf(changelog: string): readonly string[] {
    return this.#parts.subjects.of(changelog);
  }

  /** Of the version that ran last. */
  async readManifest(): Promise<Manifest | undefined> {
    const { client, settings, options } = this.#parts;
    const deployed = await this.#unlessForbidden(() =>
      readDeployed(client, settings.applicationId, options),
    );
    return deployed?.manifest;
  }

  /** The schemas of the last keys of a topic. Undefined if it has never had a record. */
  async readKeyIds(topic: string): Promise<readonly number[] | undefined> {
    const { client, options } = this.#parts;
    const topics = await client.admin().listTopics(options);
    if (!topics.some(({ name }) => name === topic)) return undefined;
    return (await readLastKeys(client, topic, options))?.flatMap(
      ({ key }) => schemaIdOf(key) ?? [],
    );
  }

  /** The schema ids of the first and the last keys of a topic. */
  async readKeyIdsAtEnds(topic: string): Promise<ReadonlySet<number>> {
    const { client, options } = this.#parts;
    const first = (await readFirstKeys(client, topic, options)) ?? [];
    const last = (await readLastKeys(client, topic, options)) ?? [];
    return new Set([...first, ...last].flatMap(({ key }) => schemaIdOf(key) ?? []));
  }

  /** Throws if this version would lose or misread state. */
  async demandAccepted(): Promise<void> {
    await this.#unlessForbidden(async () => demandAccepted(await this.check()));
  }

  /** Likewise, and warns of what is accepted but doubtful. */
  async demandSafe(): Promise<void> {
    await this.#unlessForbidden(async () => {
      const changes = await this.check();
      demandAccepted(changes);
      for (const { name, findings } of changes)
        for (const { rule, detail } of findings) {
          const warning = WARNINGS_AT_START.get(rule);
          if (warning !== undefined)
            this.#parts.report.warn(warning, { store: name, rule, detail });
        }
    });
  }

  /** Call it when the instance has got tasks, and before they run. */
  async takeOver(): Promise<void> {
    await this.#unlessForbidden(async () => {
      const { deployed, next, changes, hasOffsets, progress } = await this.#compareWithIds();
      demandAccepted(changes);
      const { repartitionIds } = next;
      this.#topicIds = new Map([
        ...next.stores.map(({ changelog, changelogId }) => [changelog, changelogId] as const),
        ...Object.entries(repartitionIds ?? {}),
      ]);
      const { client, report, settings, options } = this.#parts;
      const { manifest: before = NO_VERSION, versionTopic, topics } = deployed;
      const retired = before.stores
        .filter(({ changelog }) => !next.stores.some((each) => each.changelog === changelog))
        .filter(({ changelog }) => topics.some(({ name }) => name === changelog))
        .map((store) =>
          store.isRetired ? store : { ...store, isRetired: true, retiredAt: progress },
        );
      // Those of topics that this version does not use are needed after a rollback.
      const left = Object.entries(before.keyIds ?? {}).filter(([topic]) =>
        topics.some(({ name }) => name === topic),
      );
      const keyIds = { ...Object.fromEntries(left), ...next.keyIds };
      const stores = [...next.stores, ...retired];
      const unlogged = (next.unlogged ?? []).filter(({ isOnDisk }) => isOnDisk);
      const manifest = {
        subtopologies: next.subtopologies,
        stores,
        ...(repartitionIds && { repartitionIds }),
        withPartitioner: next.withPartitioner ?? [],
        ...(Object.keys(keyIds).length === 0 ? {} : { keyIds }),
        ...this.#parts.subjects.mergedWith(before, stores),
        ...(unlogged.length > 0 && { unlogged }),
      };
      const hasState =
        unlogged.length > 0 ||
        repartitionsOf(manifest).length > 0 ||
        manifest.stores.some((store) => !isInput(manifest, store));
      const isStored = versionTopic !== undefined && isSameManifest(before, manifest);
      if (isStored || (versionTopic === undefined && !hasState)) return;
      if (before !== NO_VERSION && (versionTopic !== undefined || hasOffsets)) {
        for (const { type, name, outcome, detail } of changes.filter((each) => each.detail !== ''))
          report.warn('this version differs from the last one', { type, name, outcome, detail });
        await this.#extendRetention(before, next);
      }
      const topic = {
        name: versionTopicOf(settings.applicationId),
        replicationFactor: settings.replicationFactor,
      };
      await writeManifest(client, topic, manifest, options);
    });
  }

  /** Call it before stores are restored: a changelog may have been deleted since the takeover. */
  async review(changelogs: readonly LogBounds[]): Promise<void> {
    if (changelogs.some((log) => this.isRecreated(log))) await this.takeOver();
  }

  /** Whether an internal topic is another one than at the takeover. */
  isRecreated({ topic, topicId }: { topic: string; topicId: string | undefined }): boolean {
    return (
      topicId !== undefined && this.#topicIds.has(topic) && this.#topicIds.get(topic) !== topicId
    );
  }

  /** The broker that is asked may not know yet the topics that the group has just created. Without their ids, a later deletion would go unnoticed. */
  async #compareWithIds(): Promise<Comparison> {
    for (let count = 1; ; count++) {
      const comparison = await this.#compare();
      const { next, deployed } = comparison;
      const needed = [...next.stores.map(({ changelog }) => changelog), ...repartitionsOf(next)];
      const hasAll = needed.every((topic) => deployed.topics.some(({ name }) => name === topic));
      if (hasAll || count === LOOKS_MAX) return comparison;
      await this.#parts.clock.sleep(LOOK_PAUSE_MS);
    }
  }

  async #compare(): Promise<Comparison> {
    const { client, settings, subtopologies, keySchemas, readers, options } = this.#parts;
    const admin = client.admin();
    const deployed = await readDeployed(client, settings.applicationId, options);
    const { manifest: before = NO_VERSION, group, topics } = deployed;
    keySchemas.demandUnchanged(before);
    const withPartitioner = [...topicsWithPartitioner(subtopologies, settings.applicationId)];
    const next = {
      ...manifestOf(subtopologies, topics),
      keyIds: keySchemas.ids,
      withPartitioner,
      unlogged: unloggedStoresOf(subtopologies, settings),
    };
    const sizes = sizesOf(topics);
    this.#sizesAtStart ??= sizes;
    const offsets =
      group === undefined ? [] : await admin.listGroupOffsets(group.id, undefined, options);
    const committed = new Map(offsets.map((each) => [nameOf(each), each.offset]));
    const dropped = repartitionsOf(before).filter(
      (name) => sizes.has(name) && !repartitionsOf(next).includes(name),
    );
    const behind = (await findBounds(admin, dropped, () => true, options)).filter(
      (log) => (committed.get(nameOf(log)) ?? log.startOffset) < log.endOffset,
    );
    const hasOffsets = offsets.some(({ offset }) => offset >= 0);
    const sum = offsets.reduce((total, { offset }) => total + offset, 0);
    const progress = hasOffsets ? `${sum} in ${offsets.length} partitions` : undefined;
    const changelogs = next.stores.map(({ changelog }) => changelog);
    const doubtful = hasOffsets ? [] : changelogs.filter((name) => sizes.has(name));
    const filled = (await findBounds(admin, doubtful, () => true, options)).filter(
      ({ startOffset, endOffset }) => startOffset < endOffset,
    );
    const lastKeys = new Map<string, readonly PlacedKey[]>();
    const addedOrRemoved = next.stores.flatMap((store) => [
      addedRepartitionOf(store, before, next),
      addedRepartitionOf(store, next, before),
    ]);
    for (const topic of addedOrRemoved.flatMap((each) => each?.inputs ?? []))
      if (sizes.has(topic) && !lastKeys.has(topic))
        lastKeys.set(topic, (await readLastKeys(client, topic, options)) ?? []);
    const members = group?.members ?? [];
    const assigned = members.flatMap(({ assignment }) => assignment);
    const facts = {
      sizes,
      needed: neededPartitions(next.subtopologies, topics),
      undrained: new Set([...behind, ...assigned].map(({ topic }) => topic)),
      empty: new Set(doubtful).difference(new Set(filled.map(({ topic }) => topic))),
      lastKeys,
      owners: await ownersOf(client, settings.applicationId, { before, next, topics }, options),
      unreadable: await findUnreadable(client, readers, { before, next }, options),
      foreignSchemas: await findForeignSchemas(this.#parts.finders, before),
      backdated: await findBackdated(client, { before, next }, options),
      committed: new Set(offsets.filter(({ offset }) => offset >= 0).map(({ topic }) => topic)),
      progress,
      hasOffsets,
      hasMembers: members.length > 0,
    };
    const changes = changesBetween({ before, next, facts }, settings);
    return { deployed, next, changes, hasOffsets, progress };
  }

  /** Settings apply when a topic is created, so a longer window would outlive its changelog. */
  async #extendRetention(before: Manifest, next: Manifest): Promise<void> {
    const { client, report, options } = this.#parts;
    const inputs = next.subtopologies.flatMap(({ sourceTopics }) => sourceTopics);
    for (const { changelog: topic } of next.stores) {
      const wanted = retentionSettings(next.subtopologies, topic);
      const isOld = before.stores.some(({ changelog }) => changelog === topic);
      if (
        !isOld ||
        inputs.includes(topic) ||
        wanted.join() === retentionSettings(before.subtopologies, topic).join()
      )
        continue;
      const resource = { type: 'topic', name: topic } as const;
      try {
        const [configs] = await client.admin().describeConfigs([resource], options);
        const entries = configs?.entries ?? [];
        const changes = wanted
          .filter(
            ([name, value]) =>
              durationOf(value) > durationOf(entries.find((each) => each.name === name)?.value),
          )
          .map(([name, value]) => ({ name, value, operation: 'set' as const }));
        if (changes.length > 0)
          await client.admin().alterConfigs([{ ...resource, changes }], options);
      } catch (error) {
        if (isRetriableError(error) || options.signal?.aborted) throw error;
        const needed = wanted.map((each) => each.join('=')).join();
        report.warn('cannot extend the retention of a changelog: set it yourself', {
          topic,
          needed,
          error: String(error),
        });
      }
    }
  }

  /** Permissions that were enough for an earlier release may not cover the manifest's topic. */
  async #unlessForbidden<Result>(work: () => Promise<Result>): Promise<Result | undefined> {
    try {
      return await work();
    } catch (error) {
      if (
        !isBrokerError(error, 'TOPIC_AUTHORIZATION_FAILED') &&
        !isBrokerError(error, 'POLICY_VIOLATION')
      )
        throw error;
      this.#parts.report.warn('versions are compared only by the names of their topics', {
        reason: error.message,
        todo: `allow Create, Read and Write on ${versionTopicOf(this.#parts.settings.applicationId)}`,
      });
      return undefined;
    }
  }
}

function durationOf(setting: string | null | undefined): number {
  return setting === '-1' ? Number.POSITIVE_INFINITY : Number(setting ?? 0);
}

function demandAccepted(changes: readonly StateChange[]): void {
  const refusal = refusalOf(changes);
  if (refusal !== undefined) throw new UsageError(refusal);
}
