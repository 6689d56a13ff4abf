/** Metrics of the audit log: written and dropped lines. The names are not from Kafka. */
import type { MetricFamily, Sample } from '../metrics/registry.ts';
import type { Audit } from './audit.ts';
import type { AuditQueue } from './audit-queue.ts';

export function* auditMetrics(audit: Audit): Generator<MetricFamily> {
  yield {
    name: 'odradek_audit_events_total',
    type: 'counter',
    help: 'Audit events, by type.',
    samples: () => Array.from(audit.counts, ([event, value]) => ({ value, labels: { event } })),
  };
  const each = function* (value: (queue: AuditQueue) => number): Generator<Sample> {
    for (const queue of audit.queues) {
      yield { value: value(queue), labels: { place: queue.name } };
    }
  };
  yield {
    name: 'odradek_audit_written_total',
    type: 'counter',
    help: 'Audit lines that were written.',
    samples: () => each(({ written }) => written),
  };
  yield {
    name: 'odradek_audit_dropped_total',
    type: 'counter',
    help: 'Audit lines that were dropped because their queue was full.',
    samples: () => each(({ dropped }) => dropped),
  };
  yield {
    name: 'odradek_audit_failures_total',
    type: 'counter',
    help: 'Failed attempts to write audit lines. The lines are kept for another attempt.',
    samples: () => each(({ failures }) => failures),
  };
  yield {
    name: 'odradek_audit_queued_bytes',
    type: 'gauge',
    help: 'Bytes of audit lines that are waiting to be written.',
    samples: () => each(({ queuedBytes }) => queuedBytes),
  };
}
