/**
 * Metrics of the process and its event loop. `process/` passes in the values of the operating system,
 * because only it may access them.
 *
 * The names are those of Prometheus's client libraries. The heap also has the name of the Java metric,
 * which Kafka dashboards use.
 */
import { gauge } from '../metrics/families.ts';
import type { MetricFamily } from '../metrics/registry.ts';

/** The values of the operating system for this process. */
export interface ProcessUsage {
  readonly cpuSeconds: number;
  readonly residentBytes: number;
  readonly heapUsedBytes: number;
  readonly heapTotalBytes: number;
  /** Memory outside of the heap that belongs to objects in it, mostly buffers. */
  readonly externalBytes: number;
  readonly diskReadBytes: number;
  readonly diskWriteBytes: number;
  readonly startTimeSeconds: number;
  /** The idle and active time of the event loop since the start, in milliseconds. */
  readonly loopIdleMs: number;
  readonly loopActiveMs: number;
  /** Includes connections. Undefined if the system does not provide it. Called only when needed. */
  openFiles(): { readonly count: number; readonly max: number } | undefined;
  threadCount(): number | undefined;
  /** The fields of Linux's `/proc/self/io`; empty on other systems. */
  ioCounts(): ReadonlyMap<string, number>;
  /** Of garbage, since the first call. */
  collections(): { readonly count: number; readonly seconds: number };
  /** Of the event loop, since the last call. */
  longestDelayMs(): number;
}

export function* processMetrics(usage: () => ProcessUsage): Generator<MetricFamily> {
  type NumberField = Extract<keyof ProcessUsage, `${string}${'Bytes' | 'Seconds'}`>;
  const values: [name: string, type: 'counter' | 'gauge', help: string, NumberField][] = [
    ['process_cpu_seconds_total', 'counter', 'Processor time, in seconds.', 'cpuSeconds'],
    ['process_resident_memory_bytes', 'gauge', 'Memory of the process.', 'residentBytes'],
    [
      'process_start_time_seconds',
      'gauge',
      'When the process started, as a Unix time.',
      'startTimeSeconds',
    ],
    [
      'nodejs_heap_size_used_bytes',
      'gauge',
      'Bytes of the JavaScript heap that are in use.',
      'heapUsedBytes',
    ],
    [
      'nodejs_heap_size_total_bytes',
      'gauge',
      'Bytes that are allocated for the JavaScript heap.',
      'heapTotalBytes',
    ],
    [
      'nodejs_external_memory_bytes',
      'gauge',
      'Bytes of memory outside the JavaScript heap, mostly buffers.',
      'externalBytes',
    ],
    [
      'kafka_server_kafkaserver_linux_disk_read_bytes',
      'gauge',
      'Bytes read from disks.',
      'diskReadBytes',
    ],
    [
      'kafka_server_kafkaserver_linux_disk_write_bytes',
      'gauge',
      'Bytes written to disks.',
      'diskWriteBytes',
    ],
  ];
  for (const [name, type, help, field] of values) {
    yield { name, type, help, samples: () => [{ value: usage()[field] }] };
  }
  yield gauge(
    'nodejs_eventloop_lag_max_seconds',
    'The longest delay of the event loop since the last scrape, probed ten times a second.',
    () => usage().longestDelayMs() / 1000,
  );
  yield* javaMetrics(usage);
  yield* idleMetrics(usage);
  yield* fileMetrics(usage);
  yield* ioMetrics(usage);
}

/** Spec: KIP-1291. Linux counts Node's reads and writes of sockets too. */
function* ioMetrics(usage: () => ProcessUsage): Generator<MetricFamily> {
  const helps = {
    rchar: 'Bytes read from files, also from the page cache, and from sockets.',
    wchar: 'Bytes written to files and sockets.',
    syscr: 'System calls that read.',
    syscw: 'System calls that write.',
    cancelled_write_bytes: 'Bytes that were deleted before they reached a disk.',
  };
  for (const [field, help] of Object.entries(helps)) {
    const samples = () => {
      const value = usage().ioCounts().get(field);
      return value === undefined ? [] : [{ value }];
    };
    yield { name: `kafka_server_kafkaserver_linux_disk_${field}`, type: 'gauge', help, samples };
  }
}

/** Node's values, under the names by which dashboards for Kafka look for Java's. */
function* javaMetrics(usage: () => ProcessUsage): Generator<MetricFamily> {
  const memory = () => [
    { value: usage().heapUsedBytes, labels: { area: 'heap' } },
    { value: usage().externalBytes, labels: { area: 'nonheap' } },
  ];
  for (const name of ['jvm_memory_bytes_used', 'jvm_memory_used_bytes']) {
    yield {
      name,
      type: 'gauge',
      help: 'Bytes of memory that the Node.js runtime uses, under the name of the JVM metric that Kafka dashboards expect.',
      samples: memory,
    };
  }
  yield gauge(
    'jvm_threads_current',
    'Threads of the Node.js process. Available only on Linux.',
    () => usage().threadCount() ?? Number.NaN,
  );
  yield {
    name: 'jvm_gc_collection_seconds',
    type: 'summary',
    help: 'Garbage collections of the Node.js runtime since the first scrape.',
    samples: () => [
      { value: usage().collections().count, suffix: '_count' },
      { value: usage().collections().seconds, suffix: '_sum' },
    ],
  };
}

/** When the maximum is reached, new connections fail. */
function* fileMetrics(usage: () => ProcessUsage): Generator<MetricFamily> {
  const values = [
    ['process_open_fds', 'Open files and connections.', 'count'],
    ['process_max_fds', 'The limit of open files and connections.', 'max'],
  ] as const;
  for (const [name, help, field] of values) {
    const samples = () => {
      const files = usage().openFiles();
      return files === undefined ? [] : [{ value: files[field] }];
    };
    yield { name, type: 'gauge', help, samples };
  }
}

/** The event loop does the work of Kafka's network threads and request handlers. */
function* idleMetrics(usage: () => ProcessUsage): Generator<MetricFamily> {
  const names = [
    'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent',
    'kafka_network_socketserver_networkprocessoravgidle_percent',
    'kafka_network_socketserver_networkprocessoravgidlepercent',
  ];
  for (const name of names) {
    let before = usage();
    let idle = 1;
    yield {
      name,
      type: 'gauge',
      help: 'The fraction of time that the event loop was idle since the last scrape, from 0 to 1.',
      samples: () => {
        const now = usage();
        const idleMs = now.loopIdleMs - before.loopIdleMs;
        const allMs = idleMs + now.loopActiveMs - before.loopActiveMs;
        if (allMs > 0) idle = idleMs / allMs;
        before = now;
        return [{ value: idle }];
      },
    };
  }
}
