/**
 * Asks the brokers of a partition's other replicas how they would clean it. A topic inherits what it
 * does not set from each broker, and one broker with other defaults must not decide for all.
 */
import type { CleanupConfig } from '@odradek/log';
import { errorName } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import type { Report } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { Peers } from '../peers/peers.ts';
import { unlessUnavailable } from './leader-offsets.ts';
import type { Replica } from './replica.ts';

export interface PeerCleanupParts {
  readonly config: NodeConfig;
  readonly metadata: Pick<Metadata, 'nodeId' | 'state'>;
  readonly peers: Peers;
}

type CleanupSetting = (typeof CLEANUP_SETTINGS)[number];
export const CLEANUP_SETTINGS = ['cleanup.policy', 'retention.ms', 'retention.bytes'] as const;

/** The settings of topics on one broker, by topic. Those that it has not told are missing. */
type Described = ReadonlyMap<string, ReadonlyMap<string, string | null>>;

const TOPIC_RESOURCE = 2;
const TIMEOUT_MS = 10_000;
const WAITING = 'retention and compaction wait for the defaults of a broker';

export class PeerCleanup {
  readonly #report: Report;
  readonly #parts: PeerCleanupParts;
  /** The last warning of each kind about each broker. */
  readonly #warned = new Map<string, number | undefined>();

  constructor(report: Report, parts: PeerCleanupParts) {
    this.#report = report;
    this.#parts = parts;
  }

  /** Whether other brokers may have other values of these settings for the replica. */
  mayDiffer(replica: Replica, names: readonly CleanupSetting[]): boolean {
    const values = this.#parts.config.topic(replica.topic);
    return !names.every((name) => values.isOwn(name)) && this.#othersOf(replica).length > 0;
  }

  /**
   * Calls `task` for each replica with the settings that keep the most. Leaves out those of which a
   * running broker has not responded.
   */
  async whenAgreed(
    replicas: readonly Replica[],
    task: (replica: Replica, agreed: CleanupConfig) => void,
  ): Promise<void> {
    const pairs = replicas.flatMap((each) =>
      this.#peersOf(each).map((id) => ({ id, topic: each.topic })),
    );
    const asking = Array.from(
      Map.groupBy(pairs, ({ id }) => id),
      async ([id, own]) => {
        return [id, await this.#ask(id, new Set(own.map(({ topic }) => topic)))] as const;
      },
    );
    const described = new Map(await Promise.all(asking));
    for (const replica of replicas) {
      const agreed = replica.closed ? undefined : this.#agreed(replica, described);
      if (agreed !== undefined) task(replica, agreed);
    }
  }

  #agreed(replica: Replica, described: ReadonlyMap<number, Described>): CleanupConfig | undefined {
    const { topic, log } = replica;
    const values = this.#parts.config.topic(topic);
    const peers = this.#peersOf(replica);
    // Retention must go on without the others, or the disk would fill. Compaction can wait.
    if (peers.length === 0) {
      if (log.config.cleanupCompact) {
        const message = 'compaction by a default waits for a broker of another replica';
        const advice = 'start that broker, or set cleanup.policy on the topic';
        for (const id of this.#othersOf(replica))
          this.#warnOnce(id, 'absent', message, { topic, advice });
      }
      return { ...log.config, cleanupCompact: false };
    }
    let agreed: CleanupConfig = log.config;
    for (const id of peers) {
      const theirs = described.get(id)?.get(topic);
      if (theirs === undefined) return undefined;
      for (const name of CLEANUP_SETTINGS) {
        const text = values.isOwn(name) ? undefined : theirs.get(name);
        const change = text === undefined || text === null ? undefined : toKeep(agreed, name, text);
        if (change === undefined) continue;
        agreed = { ...agreed, ...change };
        this.#warnOnce(
          id,
          name,
          'brokers have different defaults; the one that keeps more counts',
          {
            topic,
            setting: name,
            here: values.shownText(name) ?? '',
            there: text ?? '',
            advice: 'give all brokers the same default, or set it on the topic',
          },
        );
      }
    }
    return agreed;
  }

  async #ask(id: number, topics: ReadonlySet<string>): Promise<Described> {
    const resources = Array.from(topics, (resourceName) => ({
      resourceType: TOPIC_RESOURCE,
      resourceName,
      configurationKeys: CLEANUP_SETTINGS,
    }));
    const response = await unlessUnavailable(
      this.#parts.peers
        .broker(id, 'repair')
        .ask(wire.describeConfigs, { resources }, { timeoutMs: TIMEOUT_MS }),
    );
    if (response === undefined) this.#warnOnce(id, 'silent', WAITING, { reason: 'no response' });
    const described = new Map<string, ReadonlyMap<string, string | null>>();
    for (const { errorCode: code, resourceName: topic, configs } of response?.results ?? []) {
      if (code === errorCode.TOPIC_AUTHORIZATION_FAILED) {
        this.#warnOnce(id, 'refused', 'cleaning a topic without knowing the defaults of a broker', {
          topic,
          advice: "allow DescribeConfigs on all topics for the brokers' principal",
        });
      } else if (code !== errorCode.NONE) {
        this.#warnOnce(id, 'failed', WAITING, { topic, reason: errorName(code) });
        continue;
      }
      described.set(topic, new Map(configs.map(({ name, value }) => [name, value])));
    }
    return described;
  }

  #othersOf({ topicId, partition }: Replica): number[] {
    const { state, nodeId } = this.#parts.metadata;
    const replicas = state.topicsById.get(topicId)?.partitions[partition]?.replicas ?? [];
    return replicas.filter((id) => id !== nodeId);
  }

  /** The others that run. */
  #peersOf(replica: Replica): number[] {
    const { brokers } = this.#parts.metadata.state;
    return this.#othersOf(replica).filter((id) => brokers.get(id)?.fenced === false);
  }

  /** Once in each life of the other broker. */
  #warnOnce(broker: number, kind: string, message: string, fields: Record<string, string>): void {
    const epoch = this.#parts.metadata.state.brokers.get(broker)?.epoch;
    if (this.#warned.get(`${broker} ${kind}`) === epoch) return;
    this.#warned.set(`${broker} ${kind}`, epoch);
    this.#report.warn(message, { broker, ...fields });
  }
}

/** The change to `own` that keeps what the other value keeps; undefined if it keeps that already. */
function toKeep(
  own: CleanupConfig,
  name: CleanupSetting,
  text: string,
): Partial<CleanupConfig> | undefined {
  if (name === 'cleanup.policy') {
    const cleanupDelete = own.cleanupDelete && text.includes('delete');
    const cleanupCompact = own.cleanupCompact && text.includes('compact');
    const isSame = cleanupDelete === own.cleanupDelete && cleanupCompact === own.cleanupCompact;
    return isSame ? undefined : { cleanupDelete, cleanupCompact };
  }
  const key = name === 'retention.ms' ? 'retentionMs' : 'retentionBytes';
  const limit = Number(text);
  const keepsMore = own[key] >= 0 && (limit < 0 || limit > own[key]);
  return keepsMore ? { [key]: limit } : undefined;
}
