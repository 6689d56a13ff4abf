/**
 * The HTTP gateway of a node, beside a bare server and our own client. `KARAPACE` may name the command of Karapace's
 * REST proxy, which is then measured against the same broker.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '@odradek/client';
import {
  type BrokerNode,
  eventually,
  freePort,
  killGroup,
  run as runCommand,
  runOrThrow,
  startInBackground,
  startNode,
} from '@odradek/interop';
import type { BenchRun, Section } from '../measuring/bench-run.ts';
import { descendantsOf } from '../measuring/process-cost.ts';
import { measureViewers } from './viewers.ts';

const TOPIC = 'positions';
const CONNECTIONS = 64;
const BATCH = 100;
const VIEWERS = 5000;
const WARM_UP_SECONDS = 3;
const WAIT = { timeoutMs: 60_000, pauseMs: 100 };

const records = Array.from({ length: BATCH }, (_, index) => ({
  key: `van-${index}`,
  value: {
    vehicle: `van-${index}`,
    latitude: 50.0755,
    longitude: 14.4378,
    speed: 48,
    timeMs: 1_798_761_600_000 + index,
  },
}));

interface Site extends AsyncDisposable {
  readonly node: BrokerNode;
  readonly client: Client;
  readonly port: number;
}

export const gateway: Section = {
  name: 'gateway',
  measures: 'producing over HTTP, beside a bare server and our client; 5,000 viewers of a topic',
  cases: ['producing', 'batches', 'viewers'],
  async run(run) {
    const isChosen = (name: string) => run.cases.length === 0 || run.cases.includes(name);
    if (isChosen('producing')) await measureProducing(run, 'all');
    else if (isChosen('batches')) await measureProducing(run, 'batches');
    if (!isChosen('viewers')) return;
    await using site = await startSite();
    const [pid = Number.NaN] = descendantsOf(site.node.pid, 1);
    const seconds = Math.ceil(40 / run.divisor);
    const { delays, kilobytes } = await measureViewers({
      ...site,
      pid,
      viewerCount: VIEWERS,
      seconds,
    });
    const add = (name: string, unit: string, value = Number.NaN) =>
      run.measured.add(
        'odradek',
        { name: `gateway, 5,000 viewers, ${name}`, unit, better: 'lower' },
        value,
      );
    for (const percent of [50, 99])
      add(`p${percent}`, 'ms', delays[Math.floor((delays.length * percent) / 100)]);
    add('memory for each', 'KB', kilobytes);
  },
};

async function measureProducing(run: BenchRun, which: 'all' | 'batches'): Promise<void> {
  if ((await runCommand('which', ['wrk'])).status !== 0)
    return run.skip('producing over HTTP', 'apt-get install wrk');
  await using site = await startSite();
  const { node, client, port } = site;
  await client
    .admin()
    .createTopics([{ name: TOPIC, partitions: 3, configs: { 'retention.bytes': '1000000000' } }]);
  using bare = await startServer(node, (at) => [
    process.execPath,
    [join(import.meta.dirname, 'bare-server.ts'), `${at}`],
  ]);
  const karapace = process.env['KARAPACE'];
  using proxy =
    karapace === undefined
      ? undefined
      : await startServer(node, (at) => [
          karapace,
          [],
          {
            KARAPACE_KARAPACE_REST: 'true',
            KARAPACE_PORT: `${at}`,
            KARAPACE_HOST: '127.0.0.1',
            KARAPACE_BOOTSTRAP_URI: node.bootstrap,
            KARAPACE_LOG_LEVEL: 'WARNING',
            KARAPACE_ACCESS_LOGS_DEBUG: 'true',
          },
        ]);
  if (proxy === undefined) run.skip("Karapace's proxy", 'set KARAPACE to its command');
  const seconds = Math.ceil(10 / run.divisor);
  const add = (subject: 'odradek' | 'floor', name: string, unit: string, value: number) =>
    run.measured.add(subject, { name: `gateway, ${name}`, unit, better: 'higher' }, value);
  for (let round = 0; round < run.rounds; round++) {
    const rateAt = (at: number, count: number) => requestRate(node, at, count, seconds);
    if (which === 'all') {
      add('floor', 'single records', 'requests/s', await rateAt(bare.port, 1));
      add('odradek', 'single records', 'requests/s', await rateAt(port, 1));
      if (proxy)
        add('floor', 'single records, by Karapace', 'requests/s', await rateAt(proxy.port, 1));
    }
    await clientRate(client, WARM_UP_SECONDS);
    add('floor', 'batches of 100', 'records/s', await clientRate(client, seconds));
    add('odradek', 'batches of 100', 'records/s', BATCH * (await rateAt(port, BATCH)));
  }
}

async function startSite(): Promise<Site> {
  const port = await freePort();
  await using stack = new AsyncDisposableStack();
  const properties = { 'gateway.listener': `http://127.0.0.1:${port}` };
  const node = stack.use(await startNode({ kind: 'odradek', properties }));
  const client = stack.use(new Client({ bootstrapServers: node.bootstrap }));
  await eventually(() => fetch(`http://127.0.0.1:${port}/health`), WAIT);
  const kept = stack.move();
  return { node, client, port, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

async function startServer(
  { folder }: BrokerNode,
  commandFor: (port: number) => [string, string[], Record<string, string>?],
): Promise<{ readonly port: number } & Disposable> {
  const port = await freePort();
  const [command, args, env = {}] = commandFor(port);
  const child = startInBackground(command, args, { env, logFile: join(folder, `${port}.log`) });
  await eventually(() => fetch(`http://127.0.0.1:${port}/topics`), WAIT);
  return { port, [Symbol.dispose]: () => killGroup(child, 'SIGKILL') };
}

/** Each request has `count` records. */
async function requestRate(
  { folder }: BrokerNode,
  port: number,
  count: number,
  seconds: number,
): Promise<number> {
  const script = join(folder, 'request.lua');
  const lines = [
    'wrk.method = "POST"',
    'wrk.headers["Content-Type"] = "application/vnd.kafka.json.v2+json"',
    `wrk.body = [==[${JSON.stringify({ records: records.slice(0, count) })}]==]`,
  ];
  writeFileSync(script, lines.join('\n'));
  const load = (duration: number) =>
    runOrThrow('wrk', [
      '-t1',
      `-c${CONNECTIONS}`,
      `-d${duration}s`,
      '-s',
      script,
      `http://127.0.0.1:${port}/topics/${TOPIC}`,
    ]);
  await load(WARM_UP_SECONDS);
  const { stdout } = await load(seconds);
  assert.doesNotMatch(stdout, /Non-2xx|Socket errors/);
  return Number(/Requests\/sec:\s+([\d.]+)/.exec(stdout)?.[1]);
}

/** The same records, already as text, with as many batches under way as there are connections. */
async function clientRate(client: Client, seconds: number): Promise<number> {
  await using producer = client.producer();
  const batch = records.map(({ key, value }) => ({
    topic: TOPIC,
    key: JSON.stringify(key),
    value: JSON.stringify(value),
  }));
  const startMs = performance.now();
  let count = 0;
  const send = async (): Promise<void> => {
    for (; performance.now() - startMs < seconds * 1000; count += BATCH)
      await producer.sendAll(batch);
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, send));
  return count / ((performance.now() - startMs) / 1000);
}
