/**
 * `@odradek/monitoring/otlp`: sends a node's metrics to an OpenTelemetry collector, with the names
 * and labels that Prometheus sees. OpenTelemetry's SDK is not used: it would keep a second copy of
 * each series, and has no instrument for summaries.
 *
 * Spec: OTLP/HTTP with JSON, opentelemetry/proto/metrics/v1.
 */
import { unescape } from 'node:querystring';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import type { Report } from '@odradek/world';
import { sendHttp, withRetries } from '@odradek/world/node/http';

type Labels = Readonly<Record<string, string | number>>;

interface Sample {
  readonly value: number;
  readonly labels?: Labels;
  readonly suffix?: '_sum' | '_count';
}

interface Family {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'summary';
  readonly help: string;
  samples(): Iterable<Sample>;
}

export interface OtlpOptions {
  readonly endpoint: string;
  /** As in `OTEL_EXPORTER_OTLP_HEADERS`: `name=value`, with commas between them. */
  readonly headers: string;
  readonly intervalMs: number;
  /** Such as `service.name`. */
  readonly resource: Labels;
  readonly report: Report;
  readonly signal: AbortSignal;
  collect(): Promise<Iterable<Family>>;
}

const CUMULATIVE = 2;
const POINTS_PER_REQUEST = 2000;
const TIMEOUT_MS = 10_000;
const RETRIES = 2;
const BACKOFF_MS = 1000;
const nanos = (ms: number): string => `${Math.floor(ms)}000000`;

/** Resolves when the signal is aborted. What cannot be sent is not kept: counters are cumulative. */
export async function exportMetrics(options: OtlpOptions): Promise<void> {
  const { signal, report, intervalMs } = options;
  let isFailing = false;
  while (!signal.aborted) {
    try {
      await sendAll(options);
      isFailing = false;
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      if (!isFailing && !signal.aborted)
        report.warn('cannot send metrics to metrics.otlp.endpoint', { reason });
      isFailing = true;
    }
    await sleep(intervalMs, undefined, { signal }).catch(() => undefined);
  }
}

/** Throws at the end if the collector has rejected a part. */
async function sendAll(options: OtlpOptions): Promise<void> {
  const families = await options.collect();
  const times = {
    startTimeUnixNano: nanos(performance.timeOrigin),
    timeUnixNano: nanos(Date.now()),
  };
  let batch = new Map<Family, object[]>();
  let count = 0;
  let rejection: string | undefined;
  for (const family of families) {
    for (const point of pointsOf(family)) {
      const points = batch.get(family) ?? [];
      batch.set(family, points);
      points.push({ ...times, ...point });
      if (++count % POINTS_PER_REQUEST !== 0) continue;
      rejection = (await send(batch, options)) ?? rejection;
      batch = new Map();
    }
    await nextTurn();
  }
  if (batch.size > 0) rejection = (await send(batch, options)) ?? rejection;
  if (rejection !== undefined) throw new Error(rejection);
}

function* pointsOf(family: Family): Iterable<object> {
  const samples = Iterator.from(family.samples()).filter(({ value }) => Number.isFinite(value));
  if (family.type !== 'summary') {
    yield* samples.map(({ labels, value }) => ({
      attributes: attributesOf(labels),
      asDouble: value,
    }));
    return;
  }
  for (const own of Map.groupBy(samples, ({ labels }) =>
    JSON.stringify(attributesOf(labels)),
  ).values()) {
    yield {
      attributes: attributesOf(own[0]?.labels),
      count: own.find(({ suffix }) => suffix === '_count')?.value,
      sum: own.find(({ suffix }) => suffix === '_sum')?.value,
      quantileValues: own
        .filter(({ suffix }) => suffix === undefined)
        .map(({ labels, value }) => ({ quantile: Number(labels?.['quantile']), value })),
    };
  }
}

function attributesOf(labels: Labels = {}): object[] {
  return Object.entries(labels)
    .filter(([key]) => key !== 'quantile')
    .map(([key, value]) => ({ key, value: { stringValue: String(value) } }));
}

/** Returns the reason if a part is rejected. */
async function send(
  batch: ReadonlyMap<Family, object[]>,
  options: OtlpOptions,
): Promise<string | undefined> {
  const metrics = [...batch].map(([{ name, type, help }, dataPoints]) => ({
    name,
    description: help,
    ...(type === 'counter'
      ? { sum: { dataPoints, aggregationTemporality: CUMULATIVE, isMonotonic: true } }
      : { [type]: { dataPoints } }),
  }));
  const resource = { attributes: attributesOf(options.resource) };
  const headers = new Map([['content-type', 'application/json']]);
  for (const [, name = '', value = ''] of options.headers.matchAll(/([\w-]+)\s*=([^,]*)/g)) {
    headers.set(name.toLowerCase(), unescape(value).trim());
  }
  const request = {
    method: 'POST',
    headers: Object.fromEntries(headers),
    body: JSON.stringify({
      resourceMetrics: [{ resource, scopeMetrics: [{ scope: { name: 'odradek' }, metrics }] }],
    }),
    proxy: 'environment',
    timeoutMs: TIMEOUT_MS,
    signal: options.signal,
  } as const;
  const { status, statusText, body } = await withRetries(
    () => sendHttp(options.endpoint, request),
    {
      retries: RETRIES,
      backoffMs: BACKOFF_MS,
      // The next round has newer values.
      backoffMsMax: options.intervalMs / RETRIES,
      signal: options.signal,
    },
  );
  if (status >= 300) throw new Error(`it answered ${status} ${statusText}`);
  return rejectionIn(String(body));
}

function rejectionIn(response: string): string | undefined {
  try {
    const { rejectedDataPoints: count, errorMessage = '' } = JSON.parse(response).partialSuccess;
    return Number(count) > 0 ? `it rejected ${count} data points: ${errorMessage}` : undefined;
  } catch {
    return undefined;
  }
}
