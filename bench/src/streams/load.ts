/**
 * Runs one case with `@odradek/streams`. It takes `name=value` arguments, and prints the elapsed
 * milliseconds, the CPU milliseconds and the peak memory in KiB. `bench/java/StreamsLoad.java` is its twin.
 */
import { serdes } from '@odradek/client';
import {
  count,
  KafkaStreams,
  type RestoreProgress,
  StreamsBuilder,
  TimeWindows,
  type Topology,
} from '@odradek/streams';
import { cpuSeconds, peakResidentMb } from '../measuring/process-cost.ts';

const texts = { key: serdes.string, value: serdes.string };
const counts = { key: serdes.string, value: count };
const records = Number(argument('records'));
const warmUp = Number(argument('warmUp'));
let seen = 0;
let startMs = 0;
let startCpuSeconds = 0;

const streams = new KafkaStreams(topology(argument('topology')), {
  applicationId: argument('applicationId'),
  bootstrapServers: argument('bootstrapServers'),
  processingGuarantee:
    argument('guarantee') === 'exactly_once_v2' ? 'exactly_once_v2' : 'at_least_once',
  cacheBytesMax: Number(argument('cacheBytes')),
  stateDir: argument('stores') === 'disk' ? argument('stateDir') : undefined,
  stateBufferBytesMax: Number(argument('bufferBytes')),
  onRestore: argument('topology') === 'restore' ? onRestore : undefined,
});
await streams.run();

function topology(name: string): Topology {
  const builder = new StreamsBuilder();
  const output = argument('output');
  if (name === 'restore') {
    builder.table(argument('input'), { ...texts, store: 'store' });
    return builder.build();
  }
  const events = builder.stream(argument('input'), texts).peek(() => {
    if (++seen === warmUp) start();
    else if (seen === records) stop();
  });
  if (name === 'stateless') {
    events
      .filter((value) => value?.startsWith('skip') === false)
      .mapValues((value) => value?.toUpperCase() ?? null)
      .to(output, texts);
  } else if (name === 'count') {
    events.groupByKey().count().toStream().to(output, counts);
  } else if (name === 'window') {
    events
      .groupByKey()
      .windowedBy(new TimeWindows({ sizeMs: 60_000, graceMs: 0 }))
      .count()
      .toStream()
      .selectKey((_, window) => window.key)
      .to(output, counts);
  } else {
    events
      .joinTable(builder.table('users', texts), (event, user) => event + user)
      .to(output, texts);
  }
  return builder.build();
}

function onRestore({ phase, restoredCount }: RestoreProgress): void {
  if (startMs === 0) start();
  if (phase !== 'end') return;
  seen += restoredCount;
  if (seen === records) stop();
}

function start(): void {
  startCpuSeconds = cpuSeconds(process.pid);
  startMs = performance.now();
}

function stop(): void {
  const cpuMs = 1000 * (cpuSeconds(process.pid) - startCpuSeconds);
  const peakKib = (peakResidentMb(process.pid) * 1e6) / 1024;
  console.log([performance.now() - startMs, cpuMs, peakKib].map(Math.round).join(' '));
  void streams.close();
}

function argument(name: string): string {
  const found = process.argv.find((each) => each.startsWith(`${name}=`));
  if (found === undefined) throw new Error(`the argument ${name} is missing`);
  return found.slice(name.length + 1);
}
