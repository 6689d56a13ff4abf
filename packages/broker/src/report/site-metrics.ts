/** Metrics of a pair of sites. An unpaired cluster has no series. */
import type { MetricFamily } from '../metrics/registry.ts';
import type { SiteStanding } from '../site/standing.ts';

export function siteMetrics(standing: SiteStanding, isBroker: boolean): MetricFamily[] {
  const gauge = (name: string, help: string, valueOf: () => number): MetricFamily => ({
    name: `odradek_site_${name}`,
    type: 'gauge',
    help,
    samples: () => {
      const { role } = standing.site;
      return role === 'unpaired' || !isBroker ? [] : [{ labels: { role }, value: valueOf() }];
    },
  });
  return [
    gauge('term', 'Rises with each failover and each switchover.', () => standing.site.term),
    gauge(
      'point_age_seconds',
      'The age of the recovery point, after which a failover would lose all; NaN without one.',
      () => (standing.pointAgeMs ?? Number.NaN) / 1000,
    ),
    gauge(
      'services_held',
      'Is 1 while connectors, views and tables wait, and no other site runs them.',
      () => {
        const { role } = standing.site;
        return Number(role !== 'standby' && role !== 'replaced' && standing.leaseMs === 0);
      },
    ),
  ];
}
