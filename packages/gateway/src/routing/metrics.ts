/** The gateway's metrics, for Prometheus. */
import { headerText, type Sample, sampleText } from '@odradek/world/text/prometheus';
import type { Shared } from './route.ts';

export class Counts {
  /** By the status of the response. */
  readonly requests = new Map<number, number>();
  writtenRecords = 0;
  failedRecords = 0;
  produceStreams = 0;
  waitingRecords = 0;
}

export function metricsText(shared: Shared): string {
  const { counts, streams } = shared;
  const open = {
    session: shared.sessions.size,
    consumer: shared.consumers.size,
    queue: shared.queues.size,
    feed: shared.feeds.size,
    subscription: shared.subscriptions.size,
    event_stream: streams.size,
    produce_stream: counts.produceStreams,
    idempotency_key: shared.keys.size,
  };
  return [
    family(
      'requests_total',
      'Requests with a valid login, by status.',
      Array.from(counts.requests, ([status, value]) => ({ labels: { status }, value })),
    ),
    family('produced_records_total', 'Records that callers have sent, by outcome.', [
      { labels: { outcome: 'written' }, value: counts.writtenRecords },
      { labels: { outcome: 'failed' }, value: counts.failedRecords },
    ]),
    family(
      'open',
      'What is open now, by kind. Each kind has a limit.',
      Object.entries(open).map(([kind, value]) => ({ labels: { kind }, value })),
    ),
    family('slow_viewers_total', 'Viewers that were disconnected because they took no data.', [
      { value: streams.slowCount },
    ]),
  ].join('');
}

function family(suffix: string, help: string, samples: readonly Sample[]): string {
  const name = `odradek_gateway_${suffix}`;
  const header = headerText(name, name.endsWith('_total') ? 'counter' : 'gauge', help);
  return header + samples.map((sample) => sampleText(name, sample)).join('');
}
