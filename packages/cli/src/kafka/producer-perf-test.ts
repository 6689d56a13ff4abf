/** `kafka-producer-perf-test.sh`. Spec: KIP-1299 for keys. */
import { randomUUID } from 'node:crypto';
import { optionsOf, producerProperties } from '@odradek/client/properties';
import { keyValues, oneOf, wholeNumber } from '../command-line/arguments.ts';
import { readSettings, withClient } from '../connecting/client.ts';
import {
  countingPayload,
  filePayload,
  type Payload,
  randomKeys,
  randomPayload,
  rangeKeys,
} from '../perf/payloads.ts';
import { type ProduceResult, produceLoad, type Window } from '../perf/produce.ts';
import { numberOption, requireOptions, ToolMistake, text, texts, tool } from './tool.ts';

export const producerPerfTest = tool({
  name: 'kafka-producer-perf-test',
  purpose: 'Measures the throughput of a producer.',
  positionals: true,
  options: {
    topic: text('TOPIC', 'REQUIRED: topic to write'),
    'num-records': text('COUNT', 'REQUIRED: number of records'),
    throughput: text('RATE', 'REQUIRED: records per second; -1 for no limit'),
    'record-size': text('BYTES', 'size of each record'),
    'payload-file': text('FILE', 'file with values'),
    'payload-delimiter': text('TEXT', 'separator of values in the file (default: newline)'),
    'payload-monotonic': { type: 'boolean', description: 'use increasing numbers as values' },
    'key-distribution': text('KIND', 'none (default); range: keys in turn; random'),
    'record-key-range': text('COUNT', 'with range and random: the keys are 0 to COUNT - 1'),
    'random-seed': text('SEED', 'for random keys and values (default: 0)'),
    'bootstrap-server': text('HOST:PORT', 'bootstrap servers'),
    'producer-props': texts('name=value', 'producer settings'),
    'command-property': texts('name=value', 'the same'),
    'producer.config': text('FILE', '.properties file with producer configs'),
    'command-config': text('FILE', 'the same'),
    'warmup-records': text('COUNT', 'number of records before the steady state'),
    'reporting-interval': text('MS', 'reporting interval (default: 5000)'),
    'transactional-id': text('ID', 'use transactions with this id'),
    'transaction-duration-ms': text('MS', 'duration of each transaction (default: 3000)'),
    'print-metrics': { type: 'boolean', description: 'accepted' },
  },
  run: async ({ options, positionals, context }) => {
    requireOptions(options, ['topic', 'num-records', 'throughput']);
    const file = options['command-config'] ?? options['producer.config'];
    // `--producer-props` accepts several configs.
    const pairs = [...(options['producer-props'] ?? []), ...positionals];
    const properties = {
      ...Object.fromEntries(readSettings(file)),
      ...keyValues('producer-props', pairs),
      ...keyValues('command-property', options['command-property'] ?? []),
    };
    const servers = options['bootstrap-server'] ?? properties['bootstrap.servers'];
    if (servers === undefined) {
      throw new ToolMistake('--bootstrap-server or the config bootstrap.servers is required');
    }
    const transactions = transactionsOf(options, properties);
    const rate = wholeNumber('throughput', options.throughput ?? '', -1);
    const warmupCount = wholeNumber('warmup-records', options['warmup-records'] ?? '0');
    const seed = numberOption('random-seed', options['random-seed'] ?? '0');
    const load = {
      topic: options.topic ?? '',
      recordCount: wholeNumber('num-records', options['num-records'] ?? '', 1),
      payload: payloadOf(options, seed),
      key: keysOf(options, seed),
      rate: rate < 0 ? Number.POSITIVE_INFINITY : Math.max(rate, 1e-6),
      warmupCount,
      reportMs: wholeNumber('reporting-interval', options['reporting-interval'] ?? '5000', 1),
      transactionMs: transactions?.durationMs,
    };
    if (warmupCount > 0) {
      context.print(
        `Warmup first ${warmupCount} records. Steady state results will print after the complete ` +
          'test summary.',
      );
    }
    await withClient({ 'bootstrap-server': servers, 'command-config': file }, async (client) => {
      await using producer = client.producer({
        ...optionsOf(producerProperties, properties),
        ...(transactions === undefined ? {} : { transactionalId: transactions.id }),
      });
      const { all, steady } = await produceLoad(producer, load, context.signal, (window) =>
        context.print(windowLine(window)),
      );
      context.print(totalLine(all, ''));
      if (steady !== undefined) context.print(totalLine(steady, ' steady state'));
    });
  },
});

/** Enabled by either option or by the config. */
function transactionsOf(
  options: {
    readonly 'transactional-id'?: string | undefined;
    readonly 'transaction-duration-ms'?: string | undefined;
  },
  properties: Readonly<Record<string, string>>,
): { readonly id: string; readonly durationMs: number } | undefined {
  const id = options['transactional-id'] ?? properties['transactional.id'];
  const duration = options['transaction-duration-ms'];
  if (id === undefined && duration === undefined) return undefined;
  const durationMs = numberOption('transaction-duration-ms', duration ?? '3000');
  if (durationMs <= 0)
    throw new ToolMistake('--transaction-duration-ms should be greater than zero.');
  return { id: id ?? `performance-producer-${randomUUID()}`, durationMs };
}

function keysOf(
  options: {
    readonly 'key-distribution'?: string | undefined;
    readonly 'record-key-range'?: string | undefined;
  },
  seed: number,
): ((number: number) => string) | undefined {
  const kind = oneOf('key-distribution', options['key-distribution'], ['none', 'range', 'random']);
  const range = options['record-key-range'];
  if (kind === undefined || kind === 'none') {
    if (range === undefined) return undefined;
    throw new ToolMistake(
      "--key-distribution must be 'range' or 'random' when --record-key-range is specified.",
    );
  }
  if (range === undefined) {
    throw new ToolMistake(
      "--record-key-range is required when --key-distribution is 'range' or 'random'.",
    );
  }
  const count = numberOption('record-key-range', range);
  if (count <= 0) throw new ToolMistake('--record-key-range should be greater than zero.');
  return kind === 'range' ? rangeKeys(count) : randomKeys(count, seed);
}

function payloadOf(
  options: {
    readonly 'record-size'?: string | undefined;
    readonly 'payload-file'?: string | undefined;
    readonly 'payload-delimiter'?: string | undefined;
    readonly 'payload-monotonic'?: boolean | undefined;
  },
  seed: number,
): Payload {
  const { 'record-size': size, 'payload-file': file, 'payload-monotonic': counting } = options;
  const given = [size, file, counting].filter((each) => each !== undefined);
  if (given.length !== 1) {
    throw new ToolMistake('one of --record-size, --payload-file, --payload-monotonic is required');
  }
  if (size !== undefined) return randomPayload(wholeNumber('record-size', size, 1), seed);
  if (file === undefined) return countingPayload();
  return filePayload(file, (options['payload-delimiter'] ?? '\\n').replaceAll('\\n', '\n'));
}

const MEBI = 1024 * 1024;

function windowLine({ count, bytes, elapsedMs, meanMs, longestMs }: Window): string {
  const rate = (count * 1000) / elapsedMs;
  const megabytes = (bytes * 1000) / elapsedMs / MEBI;
  return (
    `${count} records sent, ${rate.toFixed(1)} records/sec (${megabytes.toFixed(2)} MB/sec), ` +
    `${meanMs.toFixed(1)} ms avg latency, ${longestMs.toFixed(1)} ms max latency.`
  );
}

function totalLine(result: ProduceResult, kind: string): string {
  const { count, bytes, elapsedMs, meanMs, longestMs, percentilesMs } = result;
  const rate = (count * 1000) / elapsedMs;
  const megabytes = (bytes * 1000) / elapsedMs / MEBI;
  const [p50 = 0, p95 = 0, p99 = 0, p999 = 0] = percentilesMs.map(Math.round);
  return (
    `${count}${kind} records sent, ${rate.toFixed(6)} records/sec (${megabytes.toFixed(2)} MB/sec), ` +
    `${meanMs.toFixed(2)} ms avg latency, ${longestMs.toFixed(2)} ms max latency, ` +
    `${p50} ms 50th, ${p95} ms 95th, ${p99} ms 99th, ${p999} ms 99.9th.`
  );
}
