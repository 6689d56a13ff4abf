/**
 * Metrics of quotas: the rates and throttle times of clients that have a quota.
 *
 * Spec: Kafka's `kafka.server:type={Produce|Fetch|Request|ControllerMutation}`.
 */

import type { Labels, MetricFamily, Sample } from '../metrics/registry.ts';
import type { ClientQuotas } from '../quotas/client-quotas.ts';
import type { Client } from '../quotas/rate-quota.ts';

export function* quotaMetrics(quotas: ClientQuotas, nowMs: () => number): Generator<MetricFamily> {
  const prefix = 'kafka_server_quota_';
  const byBytes = [['Produce', quotas.produce] as const, ['Fetch', quotas.fetch] as const];
  const all = [...byBytes, ['Request', quotas.request] as const];
  yield {
    name: `${prefix}byte_rate`,
    type: 'gauge',
    help: 'Bytes per second that a client with a quota produces or fetches.',
    *samples(): Generator<Sample> {
      for (const [resource, quota] of byBytes) {
        for (const shown of quota.shown(nowMs())) {
          yield { value: shown.rate, labels: labelsOf(resource, shown) };
        }
      }
    },
  };
  yield {
    name: `${prefix}request_time`,
    type: 'gauge',
    help: "The percentage of the event loop's time that a client with a quota uses.",
    *samples(): Generator<Sample> {
      for (const shown of quotas.request.shown(nowMs())) {
        yield { value: shown.rate, labels: labelsOf('Request', shown) };
      }
    },
  };
  yield {
    name: `${prefix}throttle_time`,
    type: 'gauge',
    help: 'The average time for which a client was throttled, in milliseconds.',
    *samples(): Generator<Sample> {
      for (const [resource, quota] of all) {
        for (const shown of quota.shown(nowMs())) {
          yield { value: shown.throttleMs, labels: labelsOf(resource, shown) };
        }
      }
    },
  };
  yield {
    name: `${prefix}tokens`,
    type: 'gauge',
    help: 'The number of partitions that a client with a quota may still create or delete. Below 0, the client is throttled.',
    *samples(): Generator<Sample> {
      for (const { tokens, ...client } of quotas.mutations.shown(nowMs())) {
        yield { value: tokens, labels: labelsOf('ControllerMutation', client) };
      }
    },
  };
}

function labelsOf(resource: string, { user, clientId }: Client): Labels {
  return { resource, user, clientId };
}
