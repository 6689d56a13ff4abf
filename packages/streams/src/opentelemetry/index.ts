/**
 * `@odradek/streams/opentelemetry`: adds spans, trace propagation and metrics to an application.
 *
 * It requires `@opentelemetry/api`, and does nothing until the application has set up an SDK.
 */
import { clearInterval, setInterval } from 'node:timers';
import { tracedProcessing } from '@odradek/client/opentelemetry';
import { type BatchObservableCallback, metrics, type Observable } from '@opentelemetry/api';
import type { KafkaStreams } from '../index.ts';
import { dottedName } from '../metrics/metric.ts';

export interface OpenTelemetryOptions {
  /** Whether each input record gets a span; true by default. */
  readonly createSpans?: boolean;
  /** As in `@odradek/client/opentelemetry`. */
  readonly formerNames?: boolean;
}

/** How often to look for new kinds of metrics, which appear with the first task that has them. */
const DISCOVER_EVERY_MS = 10_000;

/** Returns the same application. Call it before `run`. */
export function withOpenTelemetry<Streams extends KafkaStreams>(
  streams: Streams,
  { createSpans = true, formerNames }: OpenTelemetryOptions = {},
): Streams {
  const { clientId, applicationId: groupId } = streams;
  if (createSpans) streams.intercept(tracedProcessing({ clientId, groupId, formerNames }));
  observeMetrics(streams);
  return streams;
}

function observeMetrics(streams: KafkaStreams): void {
  const meter = metrics.getMeter('@odradek/streams');
  const instruments = new Map<string, Observable>();
  const observe: BatchObservableCallback = (result) => {
    for (const metric of streams.metrics()) {
      const instrument = instruments.get(dottedName(metric));
      if (instrument !== undefined) result.observe(instrument, metric.value, metric.tags);
    }
  };
  const update = (): void => {
    meter.removeBatchObservableCallback(observe, [...instruments.values()]);
    if (streams.state === 'not-running' || streams.state === 'error') return clearInterval(timer);
    for (const metric of streams.metrics()) {
      const name = dottedName(metric);
      if (instruments.has(name)) continue;
      const isCounter = metric.type === 'counter';
      instruments.set(
        name,
        isCounter ? meter.createObservableCounter(name) : meter.createObservableGauge(name),
      );
    }
    if (instruments.size > 0) meter.addBatchObservableCallback(observe, [...instruments.values()]);
  };
  const timer = setInterval(update, DISCOVER_EVERY_MS).unref();
  streams.onStateChange(update);
}
