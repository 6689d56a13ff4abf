/** The cluster and the tools. */
import type { QuorumCluster } from './quorum-cluster.ts';
import type { Tools } from './tools.ts';

export interface Scene {
  readonly cluster: QuorumCluster;
  readonly tools: Tools;
}
