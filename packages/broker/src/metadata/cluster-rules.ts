/** The settings of this node that the cluster machine uses, read at each use. */
import {
  type ClusterRules,
  type SupportedFeature,
  supportedFeatures,
  supportedUnstableFeatures,
} from '@odradek/machines/cluster';
import type { Random } from '@odradek/world';
import { ConfigError } from '../config/config-error.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { checkStagingConfigs } from '../config/staging-topics.ts';
import { checkTopicConfigs } from '../config/topic-checks.ts';

const nothing: ReadonlyMap<string, string> = new Map();

export function clusterRules(
  config: NodeConfig,
  random: Random,
  observed: Pick<ClusterRules, 'lacksRoom' | 'isAvoided' | 'ignoresCase'> = {},
): ClusterRules {
  return {
    ...observed,
    nodeId: config.nodeId,
    get defaultPartitions() {
      return config.get('num.partitions');
    },
    get defaultReplicationFactor() {
      return config.get('default.replication.factor');
    },
    get spreadsOverHosts() {
      return config.get('replica.spread.hosts.enable');
    },
    // Dynamic settings are in the cluster's state, which the machine checks first.
    get minInSyncReplicas() {
      return config.static.get('min.insync.replicas');
    },
    get uncleanLeaderElection() {
      return config.static.get('unclean.leader.election.enable');
    },
    supportedFeatures: featuresOf(config),
    topicConfigRefusal: (topic, configs) => {
      try {
        checkStagingConfigs(topic, configs);
        checkTopicConfigs(config.values, configs, nothing);
        return undefined;
      } catch (error) {
        if (error instanceof ConfigError) return error.message;
        throw error;
      }
    },
    integer: (below) => random.integer(below),
    uuid: () => random.uuid(),
  };
}

/** The features that this node supports; those in development only if enabled. */
export function featuresOf(config: NodeConfig): readonly SupportedFeature[] {
  return featuresKnown(config.static.get('unstable.feature.versions.enable'));
}

export function featuresKnown(unstable: boolean): readonly SupportedFeature[] {
  return unstable ? supportedUnstableFeatures : supportedFeatures;
}
