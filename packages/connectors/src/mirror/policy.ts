/** Which topics are mirrored, and under which names. */
import { type TopicRole, TopicRoles } from '@odradek/operations/topics';
import type { MirrorConfig } from './settings.ts';

export const HEARTBEATS = 'heartbeats';
const workerRoles: readonly TopicRole[] = ['connect-configs', 'connect-offsets', 'connect-status'];

export class ReplicationPolicy {
  readonly offsetSyncsTopic: string;
  readonly checkpointsTopic: string;
  readonly #config: MirrorConfig;
  readonly #roles: TopicRoles;
  readonly #dot: string;

  /** `roles` are those of the source's topics. Without them, only the default names have one. */
  constructor(
    config: MirrorConfig,
    roles: TopicRoles = new TopicRoles({ topics: [], settings: {} }),
  ) {
    const other = config['offset-syncs.topic.location'] === 'source' ? 'target' : 'source';
    this.#config = config;
    this.#roles = roles;
    this.#dot = config['replication.policy.internal.topic.separator.enabled']
      ? config['replication.policy.separator']
      : '.';
    this.offsetSyncsTopic = ['mm2-offset-syncs', config[`${other}.cluster.alias`], 'internal'].join(
      this.#dot,
    );
    this.checkpointsTopic = [config['source.cluster.alias'], 'checkpoints', 'internal'].join(
      this.#dot,
    );
  }

  remoteName(topic: string): string {
    return this.#keepsName(topic)
      ? topic
      : this.#config['source.cluster.alias'] + this.#config['replication.policy.separator'] + topic;
  }

  /** The source's topic of which this one of the target is a copy, if its name tells that. */
  originalOf(name: string): readonly string[] {
    const prefix = this.remoteName('');
    return prefix !== '' && name.startsWith(prefix) ? [name.slice(prefix.length)] : [];
  }

  /** A topic that came from the target does not go back, so two clusters can mirror each other. */
  isMirrored(topic: string, { heartbeats = false } = {}): boolean {
    const original = this.#keepsName(topic)
      ? topic
      : topic.split(this.#config['replication.policy.separator']).at(-1);
    const isWanted =
      this.isChosen(topic) || (heartbeats && original === HEARTBEATS && !this.#isInternal(topic));
    return isWanted && this.nameInTarget(topic) === undefined;
  }

  isChosen(topic: string): boolean {
    const config = this.#config;
    return (
      config.topics.matches(topic) &&
      !config['topics.exclude'].matches(topic) &&
      !this.#isInternal(topic) &&
      !this.#isOfWorker(topic)
    );
  }

  /** The topic of the target that this one is a copy of, to judge by its name. */
  nameInTarget(topic: string): string | undefined {
    if (this.#keepsName(topic)) return undefined;
    const separator = this.#config['replication.policy.separator'];
    const parts = topic.split(separator);
    const index = parts.slice(0, -1).indexOf(this.#config['target.cluster.alias']);
    return index < 0 ? undefined : parts.slice(index + 1).join(separator);
  }

  #keepsName(topic: string): boolean {
    return this.#config['replication.policy.class'] === 'identity' && !topic.endsWith(HEARTBEATS);
  }

  /**
   * Under the same name, a worker of the target would run the source's connectors too. Under another, no
   * guard there protects their passwords. Only its full name in `topics` asks for such a topic.
   */
  #isOfWorker(topic: string): boolean {
    return (
      workerRoles.includes(this.#roles.roleOf(topic)) &&
      !this.#config.topics.pattern().split('|').includes(topic)
    );
  }

  #isInternal(topic: string): boolean {
    const dot = this.#dot;
    return (
      /^(__|\.)/.test(topic) ||
      topic.endsWith(`${dot}checkpoints${dot}internal`) ||
      (topic.startsWith('mm2') && topic.endsWith(`${dot}internal`))
    );
  }
}
