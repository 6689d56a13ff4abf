/**
 * Tells what a topic is for. Odradek's registries and Connect workers declare their topics in a
 * setting of the cluster. For services that have not, a name counts only with further evidence.
 */
import {
  type Admin,
  BrokerError,
  type ConfigResource,
  DECLARED_ROLES,
  isBrokerError,
  type ServiceRole,
  serviceRoles,
} from '@odradek/client/any-world';
import { DECLARED_FACTORS } from '@odradek/machines/balance';

export type TopicRole =
  | ServiceRole
  | 'streams-changelog'
  | 'streams-repartition'
  /** MirrorMaker's heartbeats, checkpoints and offset syncs. */
  | 'mirror'
  /** Any other topic of the brokers or of a service. */
  | 'internal'
  /** The topic of an application. */
  | 'data';

export interface RoleEvidence {
  /** All topics, since a worker's three are recognized together. */
  readonly topics: readonly TopicEvidence[];
  /** The cluster-wide settings of the brokers. */
  readonly settings: Readonly<Record<string, string | null>>;
  /** The ids of the groups of Connect workers. */
  readonly workerGroups?: readonly string[];
}

/** What is unknown is left out. */
interface TopicEvidence {
  readonly name: string;
  readonly isCompacted?: boolean | undefined;
  /** The key of any of its records. */
  readonly sampleKey?: string | null | undefined;
}

interface How {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number;
}

/** Kafka Streams derives these names from the application's id, in Java too, so they need no declaration. */
const CHANGELOG = /^.+-.+-changelog$/;
const REPARTITION = /^.+-.+-(repartition|subscription-(registration|response)(-\d+)?-topic)$/i;
const MIRROR = /[.-]internal$|(^|\.)heartbeats$/;
/** The last of these words in a name. */
const WORKER_NAME = /^(.*)(config|offset|status)(?:e?s)?(.*)$/i;
const CONNECT_WORD = /(^|[-_.])connect[-_.]/i;
const REGISTRY_KEY = /"keytype"\s*:\s*"(SCHEMA|CONFIG|MODE|NOOP|CONTEXT|\w+_SUBJECT)"/;
const workerRoles: Readonly<Record<string, ServiceRole>> = {
  config: 'connect-configs',
  offset: 'connect-offsets',
  status: 'connect-status',
};

export class TopicRoles {
  readonly #declared: ReadonlyMap<string, string>;
  /** Up to 0.3.0, services declared only the replication factors of their topics. */
  readonly #withFactor: ReadonlyMap<string, string>;
  readonly #topics: ReadonlyMap<string, TopicEvidence>;
  /** By `stemOf`. */
  readonly #siblings: ReadonlyMap<string, readonly TopicEvidence[]>;
  readonly #defaultNames: ReadonlyMap<string, ServiceRole>;
  readonly #hasWorkers: boolean;

  constructor({ topics, settings, workerGroups = [] }: RoleEvidence) {
    this.#declared = entriesOf(settings[DECLARED_ROLES]);
    this.#withFactor = entriesOf(settings[DECLARED_FACTORS]);
    this.#topics = new Map(topics.map((topic) => [topic.name, topic]));
    const candidates = topics.filter(({ isCompacted }) => isCompacted !== false);
    this.#siblings = Map.groupBy(candidates, ({ name }) => stemOf(name));
    const ofWorkers = [...workerGroups, 'connect', '_connect'].flatMap((id) =>
      Object.values(workerRoles).map((role) => [id + role.slice('connect'.length), role] as const),
    );
    this.#defaultNames = new Map([
      ['_schemas', 'schemas'],
      ['_sql-catalog', 'sql-catalog'],
      ['_gateway-keys', 'gateway-keys'],
      ...ofWorkers,
    ]);
    this.#hasWorkers = workerGroups.length > 0;
  }

  roleOf(topic: string): TopicRole {
    const declared = this.#declared.get(topic);
    // A later release may declare further roles.
    if (declared !== undefined) return serviceRoles.find((role) => role === declared) ?? 'internal';
    const byDefault = this.#defaultNames.get(topic);
    if (byDefault !== undefined) return byDefault;
    const suggested = this.suggestedRoleOf(topic);
    if (suggested !== undefined && this.#isConfirmed(topic, suggested)) return suggested;
    if (CHANGELOG.test(topic)) return 'streams-changelog';
    if (REPARTITION.test(topic)) return 'streams-repartition';
    if (MIRROR.test(topic)) return 'mirror';
    return topic.startsWith('_') || this.#withFactor.has(topic) ? 'internal' : 'data';
  }

  /** What the name alone suggests. It may be a user's topic, so use this only where that does no harm. */
  suggestedRoleOf(topic: string): ServiceRole | undefined {
    // Services refuse a topic that is not compacted, and the brokers' own topics begin with `__`.
    if (this.#topics.get(topic)?.isCompacted === false || /^__(?!.*connect)/.test(topic))
      return undefined;
    const word = WORKER_NAME.exec(topic)?.[2]?.toLowerCase();
    if (word !== undefined) return workerRoles[word];
    return /schemas/i.test(topic) ? 'schemas' : undefined;
  }

  #isConfirmed(topic: string, role: ServiceRole): boolean {
    if (this.#withFactor.has(topic)) return true;
    if (role === 'schemas')
      return topic.startsWith('_') || REGISTRY_KEY.test(this.#topics.get(topic)?.sampleKey ?? '');
    const siblings = this.#siblings.get(stemOf(topic)) ?? [];
    const roleCount = new Set(siblings.map(({ name }) => this.suggestedRoleOf(name))).size;
    if (roleCount === Object.keys(workerRoles).length) return true;
    return CONNECT_WORD.test(topic) && (roleCount > 1 || this.#hasWorkers);
  }
}

/**
 * The roles of the topics that the caller may describe. Without DescribeConfigs on the cluster it
 * cannot read the declarations, and goes by the other evidence.
 */
export async function describeTopicRoles(admin: Admin, how: How = {}): Promise<TopicRoles> {
  const [listed, settings, groups] = await Promise.all([
    admin.listTopics(how),
    describeClusterSettings(admin, how),
    admin.listGroups(how),
  ]);
  const workerGroups = groups.flatMap(({ id, protocolType }) =>
    protocolType === 'connect' ? id : [],
  );
  const byName = new TopicRoles({ topics: listed, settings, workerGroups });
  const topics = await Array.fromAsync(listed, async ({ name }) => {
    if (byName.roleOf(name) !== byName.suggestedRoleOf(name)) return { name };
    const { 'cleanup.policy': policy } = await configsOf(admin, { type: 'topic', name }, how);
    return { name, isCompacted: policy?.includes('compact') };
  });
  return new TopicRoles({ topics, settings, workerGroups });
}

/**
 * The roles that are declared, or follow from a default name. This guesses nothing from a topic's
 * neighbours, so it suits a caller that would do harm by taking a user's topic for a service's.
 */
export async function describeDeclaredRoles(admin: Admin, how: How = {}): Promise<TopicRoles> {
  return new TopicRoles({ topics: [], settings: await describeClusterSettings(admin, how) });
}

/** Empty if the caller may not read them. */
export function describeClusterSettings(admin: Admin, how: How): Promise<RoleEvidence['settings']> {
  return configsOf(admin, { type: 'broker', name: '' }, how);
}

/** Whether Kafka Streams would give an internal topic of this application that name. */
export function isStreamsTopicOf(applicationId: string, topic: string): boolean {
  if (!topic.startsWith(`${applicationId}-`)) return false;
  // With a plain id, since `shop-orders-changelog` is not of the application `shop-orders`.
  const name = `id${topic.slice(applicationId.length)}`;
  return CHANGELOG.test(name) || REPARTITION.test(name);
}

/** The same for the three topics of a worker, such as `etl-*`. */
function stemOf(topic: string): string {
  return topic.replace(WORKER_NAME, '$1*$3');
}

function entriesOf(list: string | null | undefined): ReadonlyMap<string, string> {
  const entries = list?.split(',').map((entry) => entry.trim().split(':')) ?? [];
  return new Map(entries.map(([topic = '', value = '']) => [topic, value]));
}

async function configsOf(
  admin: Admin,
  resource: ConfigResource,
  how: How,
): Promise<RoleEvidence['settings']> {
  const [described] = await admin.describeConfigs([resource], how).catch(ifRefused);
  return Object.fromEntries(described?.entries.map(({ name, value }) => [name, value]) ?? []);
}

/** A timeout is no answer: going on without the declarations could delete a service's topic. */
function ifRefused(error: unknown): [] {
  const isDeleted = isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION');
  if (isDeleted || (error instanceof BrokerError && !error.isRetriable)) return [];
  throw error;
}
