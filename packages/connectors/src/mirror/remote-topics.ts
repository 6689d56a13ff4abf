/** Gives the target the topics of the source: their partitions, settings and ACLs. */
import {
  type Admin,
  isBrokerError,
  type TopicDescription,
  type TopicPartition,
} from '@odradek/client';
import { ConfigError, type ConfigOf, type ConnectorContext, setting } from '@odradek/connect';
import { describeDeclaredRoles } from '@odradek/operations/topics';
import { forbids, hasForeignRecords, isAlwaysAdmitted } from './admission.ts';
import { ignoring } from './clusters.ts';
import { HEARTBEATS, ReplicationPolicy } from './policy.ts';
import {
  copyHasRecords,
  looksLikeCopy,
  noTopics,
  settingsNotCopied,
  topicNotMirrored,
} from './problems.ts';
import { SCHEMAS_TOPIC } from './schema-ids.ts';
import { mirrorSettings, patterns, replicationFactor } from './settings.ts';

export const topicSettings = {
  ...mirrorSettings,
  'topics.append': patterns(
    'The topics to mirror even if their copies already contain records that this mirror did not write.',
    null,
  ),
  'replication.factor': replicationFactor,
  'heartbeats.replication.enabled': setting.boolean(
    'Whether heartbeat topics are mirrored even if `topics` does not match them.',
    true,
  ),
  'refresh.topics.enabled': setting.boolean(
    'Whether the connector looks for new topics and partitions.',
    true,
  ),
  'refresh.topics.interval.seconds': setting.int(
    'How often the connector looks for new topics and partitions.',
    10,
  ),
  'sync.topic.configs.enabled': setting.boolean(
    'Whether changes to the settings of source topics are applied to their copies.',
    true,
  ),
  'sync.topic.configs.interval.seconds': setting.int('How often topic settings are copied.', 600),
  'config.properties.exclude': patterns(
    'The topic settings that are not copied.',
    String.raw`.*\.replication\.throttled\.replicas, message\.timestamp\..*, unclean\.leader\.election\.enable, min\.insync\.replicas`,
  ),
  'use.defaults.from': setting.oneOf('source', 'target')(
    'The cluster whose defaults apply to the settings that a source topic does not set itself.',
    'target',
  ),
  'sync.topic.acls.enabled': setting.boolean(
    'Whether the ACLs of topics are copied. Permissions to write are never copied.',
    true,
  ),
  'sync.topic.acls.interval.seconds': setting.int('How often ACLs are copied.', 600),
};

type Context = ConnectorContext<ConfigOf<typeof topicSettings>>;
type Topics = ReadonlyMap<string, TopicDescription>;

export class RemoteTopics {
  readonly #context: Context;
  readonly #source: Admin;
  readonly #target: Admin;
  readonly #options: { readonly signal: AbortSignal };
  #policy: ReplicationPolicy;
  /** The source's topics at the last refresh. */
  #listed: ReadonlySet<string> = new Set();
  /** The mirrored topics, and how many of their partitions the target has. */
  #counts = new Map<string, number>();
  /** The topics whose copies have foreign records, with the message for each. */
  readonly #refused = new Map<string, string>();
  /** The topics that are or were mirrored, until they are found deleted. The first refresh fills it. */
  #seen: Set<string> | undefined;

  constructor(context: Context, source: Admin, target: Admin) {
    this.#context = context;
    this.#source = source;
    this.#target = target;
    this.#policy = new ReplicationPolicy(context.config);
    this.#options = { signal: context.signal };
  }

  /** Creates what is missing, and returns the partitions of the source that can be copied. */
  async refresh(): Promise<readonly TopicPartition[]> {
    const { config, setProblems } = this.#context;
    const heartbeats = config['heartbeats.replication.enabled'];
    const [wanted, present] = await Promise.all([
      this.#topicsOf(this.#source),
      this.#topicsOf(this.#target),
    ]);
    await this.#followRoles(new Set(wanted.keys()));
    const mirrored = [...wanted.values()]
      .filter(({ name }) => this.#policy.isMirrored(name, { heartbeats }))
      .map((topic) => ({ topic, copy: present.get(this.#policy.remoteName(topic.name)) }));
    // A user who may write to no copy is not the one of the worker's producer.
    const isWriter = mirrored.some(({ copy }) => copy?.operations?.includes('write'));
    const counts = new Map<string, number>();
    const faults = new Map<string, string>();
    this.#refused.clear();
    for (const { topic, copy } of mirrored) {
      const { name, partitions } = topic;
      const fault = await this.#faultOf(`mirror ${name}`, async () => {
        if (forbids(topic, 'read')) throw new ConfigError('it needs Read in the source');
        if (isWriter && forbids(copy, 'write'))
          throw new ConfigError('its copy needs Write in the target');
        if (copy !== undefined && !(await this.#admits(name, copy))) return;
        const has = copy?.partitions.length ?? 0;
        if (has > 0) counts.set(name, Math.min(has, partitions.length));
        if (has < partitions.length && this.#context.discardsRecords !== true)
          await this.#grow(name, has, partitions.length);
        counts.set(name, partitions.length);
      });
      if (fault !== undefined) faults.set(name, fault);
    }
    this.#counts = counts;
    for (const topic of await this.#hiddenTopics(wanted, present))
      faults.set(topic, `cannot mirror ${topic}: it needs Read in the source`);
    setProblems(topicNotMirrored, faults);
    setProblems(copyHasRecords, this.#refused);
    this.#reportLeftOut(wanted, present);
    return [...counts].flatMap(([topic, length]) =>
      Array.from({ length }, (_, partition) => ({ topic, partition })),
    );
  }

  /** Throws if the last refresh has refused topics, and left no other topic of an application. */
  checkHasWork(): void {
    const isOfService = (topic: string) => topic === SCHEMAS_TOPIC || topic.endsWith(HEARTBEATS);
    if (this.#refused.size === 0 || !this.#counts.keys().every(isOfService)) return;
    throw new ConfigError(
      `nothing is mirrored, because the target has records that this mirror has not written in the copies of ${some([...this.#refused.keys()])}. ${copyHasRecords.definition.advice}`,
    );
  }

  /** The id of each topic's copy. A trial has none. */
  async copyIds(): Promise<ReadonlyMap<string, string>> {
    const ids = new Map(
      (await this.#target.listTopics(this.#options)).map(({ name, id }) => [name, id]),
    );
    return new Map(
      Array.from(this.#counts.keys(), (topic) => [
        topic,
        ids.get(this.#policy.remoteName(topic)) ?? '',
      ]),
    );
  }

  async syncConfigs(): Promise<void> {
    for (const topic of this.#counts.keys()) await this.syncConfigsOf(topic);
  }

  async syncConfigsOf(topic: string): Promise<void> {
    const fault = await this.#faultOf(`copy the settings of ${topic}`, async () => {
      const remote = this.#policy.remoteName(topic);
      const [wanted, present] = await Promise.all([
        this.#configsOf(this.#source, topic),
        this.#configsOf(this.#target, remote),
      ]);
      const changes = Object.keys({ ...present, ...wanted })
        .filter((name) => wanted[name] !== present[name])
        .map((name) => ({
          name,
          value: wanted[name],
          operation: name in wanted ? ('set' as const) : ('delete' as const),
        }));
      if (changes.length > 0)
        await this.#target.alterConfigs([{ type: 'topic', name: remote, changes }], this.#options);
    });
    this.#context.setProblem(settingsNotCopied(topic), fault);
  }

  /** Only the mirror writes to a copy. As with Java, an ACL that is deleted in the source stays. */
  async syncAcls(): Promise<void> {
    const fault = await this.#faultOf('copy ACLs', async () => {
      const all = await this.#source
        .describeAcls({ resourceType: 'topic', patternType: 'literal' }, this.#options)
        .catch(ignoring('SECURITY_DISABLED'));
      const entries = (all ?? []).flatMap((entry) => {
        const allowed = entry.permission === 'allow' ? entry.operation : undefined;
        if (allowed === 'write' || !this.#counts.has(entry.resourceName)) return [];
        return {
          ...entry,
          resourceName: this.#policy.remoteName(entry.resourceName),
          operation: allowed === 'all' ? ('read' as const) : entry.operation,
        };
      });
      if (entries.length > 0) await this.#target.createAcls(entries, this.#options);
    });
    this.#context.setProblem(settingsNotCopied(), fault);
  }

  /**
   * A service declares a topic before it creates it, so the roles are read after the names.
   * That happens only for new names, since a source that refuses the request logs each attempt.
   */
  async #followRoles(names: ReadonlySet<string>): Promise<void> {
    if (!names.isSubsetOf(this.#listed)) {
      const roles = await describeDeclaredRoles(this.#source, this.#options);
      this.#policy = new ReplicationPolicy(this.#context.config, roles);
    }
    this.#listed = names;
  }

  async #admits(topic: string, copy: TopicDescription): Promise<boolean> {
    const { config } = this.#context;
    const original = { cluster: config['source.cluster.alias'], topic };
    if (
      this.#counts.has(topic) ||
      isAlwaysAdmitted(config, topic, copy.name) ||
      !(await hasForeignRecords(this.#context, this.#target, original, copy))
    )
      return true;
    this.#refused.set(
      topic,
      `${topic} is not mirrored: ${copy.name} in the target has records that this mirror has not written`,
    );
    return false;
  }

  #reportLeftOut(wanted: Topics, present: Topics): void {
    const { config, properties, setProblem } = this.#context;
    const isChosen = (topic: string): boolean => this.#policy.isChosen(topic);
    const mistaken = [...wanted.keys()].filter((topic) => {
      const original = isChosen(topic) ? this.#policy.nameInTarget(topic) : undefined;
      return original !== undefined && !present.has(original) && !topic.endsWith(HEARTBEATS);
    });
    // An empty source is no mistake, and neither is one direction of two that has nothing to copy.
    const isMistyped =
      (properties['topics'] ?? '.*') !== '.*' &&
      !wanted.keys().some(isChosen) &&
      !present.keys().some(isChosen);
    setProblem(noTopics(), isMistyped ? 'no topic of the source matches topics' : undefined);
    setProblem(
      looksLikeCopy(),
      mistaken.length === 0
        ? undefined
        : `these topics are not mirrored, because their names mark them as copies from ${config['target.cluster.alias']}, which does not have them: ${some(mistaken)}`,
    );
  }

  /** Those that were mirrored, and are no longer listed because the client may not describe them. */
  async #hiddenTopics(wanted: Topics, present: Topics): Promise<readonly string[]> {
    const policy = this.#policy;
    const seen = (this.#seen ??= new Set(
      present
        .keys()
        .flatMap((name) => policy.originalOf(name))
        .filter((topic) => policy.isMirrored(topic)),
    ));
    for (const topic of this.#counts.keys()) seen.add(topic);
    const denied: string[] = [];
    for (const topic of seen.values().filter((each) => !wanted.has(each)))
      await this.#source.describeTopics([topic], this.#options).catch((error: unknown) => {
        if (isBrokerError(error, 'TOPIC_AUTHORIZATION_FAILED')) denied.push(topic);
        else if (isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) seen.delete(topic);
        else throw error;
      });
    return denied;
  }

  async #topicsOf(admin: Admin): Promise<Topics> {
    const topics = await admin.describeTopics(undefined, {
      ...this.#options,
      includeOperations: true,
    });
    return new Map(
      topics.toSorted((a, b) => (a.name < b.name ? -1 : 1)).map((topic) => [topic.name, topic]),
    );
  }

  async #grow(topic: string, has: number, count: number): Promise<void> {
    const { config, log } = this.#context;
    const name = this.#policy.remoteName(topic);
    if (has > 0) return this.#target.createPartitions([{ name, count }], this.#options);
    const configs = await this.#configsOf(this.#source, topic);
    await this.#target.createTopics(
      [{ name, partitions: count, replicationFactor: config['replication.factor'], configs }],
      this.#options,
    );
    return log.info('mirroring a new topic', { topic, as: name, partitions: count });
  }

  async #configsOf(admin: Admin, topic: string): Promise<Record<string, string>> {
    const { config } = this.#context;
    const withDefaults = admin === this.#source && config['use.defaults.from'] === 'source';
    const [described] = await admin.describeConfigs(
      [{ type: 'topic', name: topic }],
      this.#options,
    );
    return Object.fromEntries(
      (described?.entries ?? []).flatMap(({ name, value, source, isReadOnly }) => {
        const isCopied =
          (withDefaults || source === 'DYNAMIC_TOPIC_CONFIG') &&
          !isReadOnly &&
          !config['config.properties.exclude'].matches(name);
        return isCopied && value !== null ? [[name, value]] : [];
      }),
    );
  }

  /** What one topic lacks must not stop the others. The next round tries again. */
  async #faultOf(what: string, work: () => Promise<void>): Promise<string | undefined> {
    try {
      await work();
      return undefined;
    } catch (error) {
      this.#context.signal.throwIfAborted();
      return `cannot ${what}: ${error instanceof Error ? error.message : error}`;
    }
  }
}

function some(topics: readonly string[]): string {
  return topics.slice(0, 20).join(', ');
}
