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
    gauge(
      'term',
      'A number that increases with each failover and each switchover between the two sites.',
      () => standing.site.term,
    ),
    gauge(
      'point_age_seconds',
      "The age of the standby site's recovery point. A failover would lose everything that was written after that point. NaN if there is no recovery point.",
      () => (standing.pointAgeMs ?? Number.NaN) / 1000,
    ),
    gauge(
      'services_held',
      '1 while the connectors, views and Iceberg tables of this site are on hold, and no other site runs them.',
      () => {
        const { role } = standing.site;
        return Number(role !== 'standby' && role !== 'replaced' && standing.leaseMs === 0);
      },
    ),
  ];
}
