/** The sick brokers of the cluster, as this broker knows them. */
import { NO_PEER } from '@odradek/machines/health';
import type { BrokerHealth } from '../health/broker-health.ts';
import type { MetricFamily } from '../metrics/registry.ts';

export function healthMetrics(health: BrokerHealth): MetricFamily[] {
  return [
    {
      name: 'odradek_broker_sick',
      type: 'gauge',
      help: '1 for each broker that is running but unhealthy. The label `peer` names another broker if only the connection between the two brokers is bad. The label `avoided` says whether the cluster works around the unhealthy broker.',
      samples: () =>
        health.verdicts.map(({ brokerId, cause, peerId, isAvoided }) => ({
          value: 1,
          labels: {
            broker: `${brokerId}`,
            cause,
            peer: peerId === NO_PEER ? '' : `${peerId}`,
            avoided: `${isAvoided}`,
          },
        })),
    },
  ];
}
