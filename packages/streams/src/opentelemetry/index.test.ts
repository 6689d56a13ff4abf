import assert from 'node:assert/strict';
import test from 'node:test';
import { context, metrics, propagation, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { MeterProvider, MetricReader } from '@opentelemetry/sdk-metrics';
import { TracerProvider } from '@opentelemetry/sdk-trace';
import { playApplication, texts, topologyOf } from '../testing/application.ts';
import { withOpenTelemetry } from './index.ts';

class ManualReader extends MetricReader {
  protected async onShutdown(): Promise<void> {}
  protected async onForceFlush(): Promise<void> {}
}

test('a trace continues through an application, which also reports its metrics', () =>
  playApplication(async (app) => {
    const reader = new ManualReader();
    metrics.setGlobalMeterProvider(new MeterProvider({ readers: [reader] }));
    trace.setGlobalTracerProvider(new TracerProvider());
    propagation.setGlobalPropagator(new W3CTraceContextPropagator());
    context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
    const traceIds = ['a'.repeat(32), 'b'.repeat(32)];
    await app.client.producer().sendAll(
      traceIds.map((id) => ({
        topic: 'in',
        key: 'same',
        headers: { traceparent: `00-${id}-${'1'.repeat(16)}-01` },
      })),
    );
    const topology = topologyOf((builder) =>
      builder
        .stream('in', texts)
        .mapAsync(async () => `${trace.getActiveSpan()?.spanContext().spanId}`)
        .to('out', texts),
    );
    await using streams = withOpenTelemetry(app.create(topology));
    await app.caughtUp(streams);
    for await (const { value, headers } of app.client.consumer({
      topics: 'out',
      autoOffsetReset: 'earliest',
    })) {
      assert.deepEqual(
        headers.map((header) => `${header.value}`),
        [`00-${traceIds.shift()}-${value}-01`],
      );
      if (traceIds.length === 0) break;
    }
    const all = (await reader.collect()).resourceMetrics.scopeMetrics.flatMap(
      (scope) => scope.metrics,
    );
    const processed = all.find(
      ({ descriptor }) => descriptor.name === 'kafka.stream.task.process.total',
    );
    assert.equal(processed?.dataPoints[0]?.value, 2);
  }));
