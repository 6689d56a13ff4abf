/** Which topics are mirrored, and under which names. */
import type { MirrorConfig } from './settings.ts';

export const HEARTBEATS = 'heartbeats';

export class ReplicationPolicy {
  readonly offsetSyncsTopic: string;
  readonly checkpointsTopic: string;
  readonly #config: MirrorConfig;
  readonly #dot: string;

  constructor(config: MirrorConfig) {
    const other = config['offset-syncs.topic.location'] === 'source' ? 'target' : 'source';
    this.#config = config;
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

  /** A topic that came from the target does not go back, so two clusters can mirror each other. */
  isMirrored(topic: string, { heartbeats = false } = {}): boolean {
    const config = this.#config;
    const clusters = this.#keepsName(topic)
      ? [topic]
      : topic.split(config['replication.policy.separator']);
    const original = clusters.pop();
    const isChosen = config.topics.matches(topic) && !config['topics.exclude'].matches(topic);
    return (
      (isChosen || (heartbeats && original === HEARTBEATS)) &&
      !clusters.includes(config['target.cluster.alias']) &&
      !this.#isInternal(topic)
    );
  }

  #keepsName(topic: string): boolean {
    return this.#config['replication.policy.class'] === 'identity' && !topic.endsWith(HEARTBEATS);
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
