/**
 * The parts of a broker that request handlers use. `broker.ts` creates, starts and stops them. Handlers
 * never import each other.
 */

import type { World } from '@odradek/world';
import type { Audit } from '../audit/audit.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Contracts } from '../contracts/contracts.ts';
import type { GroupCoordinator } from '../coordination/group-coordinator.ts';
import type { TransactionParts } from '../coordination/transactions.ts';
import type { BrokerHealth } from '../health/broker-health.ts';
import type { ClusterRoom } from '../metadata/balance/cluster-room.ts';
import type { BrokerWatch } from '../metadata/broker-watch.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { MetricRegistry } from '../metrics/registry.ts';
import type { Peers } from '../peers/peers.ts';
import type { ClientQuotas } from '../quotas/client-quotas.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import type { DelayHost } from '../report/delay-host.ts';
import type { LinkHost } from '../report/link-host.ts';
import type { TierStatus } from '../report/tier-metrics.ts';
import type { Authorizer } from '../security/authorization.ts';
import type { Security } from '../security/security.ts';
import type { Shares } from '../shares/shares.ts';
import type { PointTaker } from '../site/point-taker.ts';
import type { SiteStanding } from '../site/standing.ts';
import type { ClientTelemetry } from '../telemetry/client-telemetry.ts';
import type { Dispatcher } from './dispatch.ts';
import type { Forwarding } from './forwarding/forwarding.ts';

export interface BrokerParts extends TransactionParts {
  readonly world: World;
  /** Static and dynamic configuration of this node, and of topics and groups through it. */
  readonly config: NodeConfig;
  /** The cluster's metadata as this node knows it, and the way to change it. */
  readonly metadata: Metadata;
  /** Watches the brokers while this node is the active controller. */
  readonly watch: BrokerWatch;
  /** Whether this broker is sick or cut off. */
  readonly health: BrokerHealth;
  /** The brokers' disks, as the active controller knows them. */
  readonly room: ClusterRoom;
  /** Forwards requests to the active controller while that is another node. */
  readonly forwarding: Forwarding;
  /** Handles a request that another node has forwarded. */
  readonly answerForwarded: Dispatcher['answerForwarded'];
  readonly peers: Peers;
  /** All partitions that this node holds. */
  readonly replicas: ReplicaSet;
  /** Tiered storage, if the node has a store. */
  readonly tier?: TierStatus | undefined;
  readonly links: LinkHost;
  readonly delays: DelayHost;
  /** The role of this cluster in a pair of sites. */
  readonly site: SiteStanding;
  readonly points: PointTaker;
  /** Checks the schemas of produced records, for topics that ask for it. */
  readonly contracts: Contracts;
  readonly groups: GroupCoordinator;
  /** The share partitions of this node. */
  readonly shares: Shares;
  /** Checks permissions; without one everything is allowed. */
  readonly authorizer: Authorizer | undefined;
  /** Authentication. */
  readonly security: Security;
  /** The audit log, if it is configured. */
  readonly audit: Audit | undefined;
  readonly quotas: ClientQuotas;
  readonly telemetry: ClientTelemetry;
  /** Where the parts register their metrics. */
  readonly metrics: MetricRegistry;
}
