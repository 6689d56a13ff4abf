/** The cluster and its brokers in the v3 API. */
import type { BrokerDescription } from '@odradek/client';
import type { Session } from '../access/session.ts';
import { type GatewayRoute, route } from '../routing/route.ts';
import { clusterRoute, found, Place } from './resources.ts';

export const clusterRoutes: readonly GatewayRoute[] = [
  route('GET /v3/clusters', {
    summary: 'Lists the one cluster, whose id the other routes need',
    async handle(request, { session }) {
      const root = Place.root(request, await session.clusterId());
      const cluster = await clusterJson(session, root.in('clusters', root.clusterId));
      return root.list('Cluster', 'clusters', [cluster]);
    },
  }),
  clusterRoute('GET /', {
    summary: 'Describes the cluster',
    handle: (_, { session, cluster }) => clusterJson(session, cluster),
  }),
  clusterRoute('GET /brokers', {
    summary: 'Lists the brokers',
    async handle(_, { session, cluster }) {
      const { brokers } = await session.admin.describeCluster();
      const data = brokers.map((broker) => brokerJson(cluster, broker));
      return cluster.list('Broker', 'brokers', data);
    },
  }),
  clusterRoute('GET /brokers/:broker', {
    summary: 'Describes a broker',
    async handle({ params }, { session, cluster }) {
      const { brokers } = await session.admin.describeCluster();
      const broker = brokers.find(({ id }) => String(id) === params.broker);
      return brokerJson(cluster, found(broker, `There is no broker ${params.broker}.`));
    },
  }),
];

async function clusterJson({ admin }: Session, cluster: Place) {
  const { controllerId } = await admin.describeCluster();
  return cluster.resource('Cluster', {
    controller: controllerId < 0 ? undefined : cluster.in('brokers', controllerId).related(),
    acls: cluster.related('acls'),
    brokers: cluster.related('brokers'),
    broker_configs: cluster.related('broker-configs'),
    consumer_groups: cluster.related('consumer-groups'),
    topics: cluster.related('topics'),
    partition_reassignments: cluster.related('topics/-/partitions/-/reassignment'),
  });
}

function brokerJson(cluster: Place, { id, host, port, rack }: BrokerDescription) {
  const broker = cluster.in('brokers', id);
  return broker.resource('Broker', {
    broker_id: id,
    host,
    port,
    rack,
    configs: broker.related('configs'),
    partition_replicas: broker.related('partition-replicas'),
  });
}
