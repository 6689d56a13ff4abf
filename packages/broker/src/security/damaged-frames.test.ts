/**
 * Damaged frames at the gates of a broker, before a client is known and after, over TLS and not: each
 * is answered or its connection is closed, who is in is served on, and memory stays where it was.
 * `ODRADEK_FRAMES` says how many there are to be, for long trials; one in a hundred comes by sockets.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { suite } from 'node:test';
import {
  aclOperation,
  aclPatternType,
  aclPermission,
  aclResourceType,
  CLUSTER_RESOURCE,
} from '@odradek/machines/cluster';
import { encodeRequestFrame } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { allMessages, arbitraryMessage } from '@odradek/wire/samples';
import type { Address, ClientTls, Network } from '@odradek/world';
import { exampleCertificates } from '@odradek/world/contract';
import { nodeWorld } from '@odradek/world/node';
import * as fc from 'fast-check';
import { Broker } from '../broker.ts';
import { standaloneSettings } from '../config/standalone.ts';
import { type RunningBroker, startBroker } from '../main.ts';
import { MemoryNetwork } from './testing/memory-network.ts';

const frameCount = Number(process.env['ODRADEK_FRAMES'] ?? 1000);
/** The length, the API, its version and the correlation id. */
const headBytes = 12;
/** At most so many on one connection: most end it earlier. */
const framesEach = 100;
const connectionsAtOnce = 16;
/** A connection by sockets costs as much as a hundred frames, and a handshake more. */
const framesBySockets = Math.max(200, frameCount / 100);
/** A request may ask to be answered late; then its client goes away instead. */
const patienceMs = 50;
/** What a long trial may leave behind: buffers that are kept, code, what damaged requests made. */
const growthMax = 160 * 1024 * 1024;
const { network: sockets } = nodeWorld();
const { authority, server } = exampleCertificates;
const tls: ClientTls = { trust: [authority] };
const software = { clientSoftwareName: 'test', clientSoftwareVersion: '1' };

const settings = {
  listeners: 'SASL://127.0.0.1:0,BOTH://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
  'listener.security.protocol.map': 'SASL:SASL_PLAINTEXT,BOTH:SASL_SSL,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'SASL',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
  'sasl.jaas.config':
    'PlainLoginModule required username="root" password="secret" user_ann="secret" ' +
    'user_root="secret";',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:root',
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': server.key,
  'ssl.keystore.certificate.chain': server.certificates,
  'connection.failed.authentication.delay.ms': '1',
};

/** What a broker finds wrong with itself goes to `errors`: nothing should. */
function start(errors: string[]): Promise<RunningBroker> {
  return startBroker({
    report: { level: 'error', write: (line) => void errors.push(line) },
    settings,
  });
}

/** With its logs on the disk: what is in memory is what the broker keeps there. */
async function startWithin(
  network: Network,
  dataDirectory: string,
  errors: string[],
): Promise<Broker> {
  const error = (message: string, fields?: object): void => {
    errors.push(`${message} ${JSON.stringify(fields)}`);
  };
  const report = { error, warn: () => {}, info: () => {}, debug: () => {} };
  const all = standaloneSettings({ port: 0, controllerPort: 0, dataDirectory });
  for (const [name, value] of Object.entries(settings)) all.set(name, value);
  const world = { ...nodeWorld(), network, report };
  const broker = await Broker.open(world, all, { hostName: '127.0.0.1' });
  await broker.start();
  return broker;
}

function addressOf(broker: { readonly bootstrapServers: string }, place: number): Address {
  const [host = '', port] = (broker.bootstrapServers.split(',')[place] ?? '').split(':');
  return { host, port: Number(port) };
}

function frame(message: Parameters<typeof encodeRequestFrame>[0], version: number, body: object) {
  const head = { correlationId: 1, clientId: 'x' };
  return Buffer.concat(encodeRequestFrame(message, version, head, body as never));
}

function loginOf(user: string): readonly Buffer[] {
  return [
    frame(wire.apiVersions.request, 4, software),
    frame(wire.saslHandshake.request, 1, { mechanism: 'PLAIN' }),
    frame(wire.saslAuthenticate.request, 2, { authBytes: Buffer.from(`\0${user}\0secret`) }),
  ];
}

const login = loginOf('ann');

/**
 * What ann may do: all that leaves nothing behind. Damaged as they are, her requests would change
 * quotas and settings, and make topics, and that would be no fault of theirs.
 */
const entries = [
  ...['READ', 'WRITE', 'DESCRIBE', 'DESCRIBE_CONFIGS'].map((name) => ['TOPIC', '*', name]),
  ...['READ', 'DESCRIBE'].map((name) => ['GROUP', '*', name]),
  ['TRANSACTIONAL_ID', '*', 'DESCRIBE'],
  ...['DESCRIBE', 'IDEMPOTENT_WRITE'].map((name) => ['CLUSTER', CLUSTER_RESOURCE, name]),
].map(([type, resourceName, operation]) => ({
  resourceType: aclResourceType[type as keyof typeof aclResourceType],
  resourceName,
  resourcePatternType: aclPatternType.LITERAL,
  principal: 'User:ann',
  host: '*',
  operation: aclOperation[operation as keyof typeof aclOperation],
  permissionType: aclPermission.ALLOW,
}));
const scramFirst = { authBytes: Buffer.from('n,,n=ann,r=abcdef') };

const ofSasl = [...login, frame(wire.saslAuthenticate.request, 2, scramFirst)];

/** A request of each API in each version; of those that only controllers serve, one in all. */
async function requestsOfAll(): Promise<readonly Buffer[]> {
  const requests = allMessages().filter(
    ({ definition: { type, listeners, name } }) =>
      type === 'request' && (listeners.includes('broker') || name === 'VoteRequest'),
  );
  const frames = requests.map(async ({ definition, version }) => {
    const [sample] = await fc.sample(arbitraryMessage(definition, version), {
      numRuns: 1,
      seed: 7,
    });
    return sample === undefined ? [] : [frame(definition, version, sample)];
  });
  return (await Promise.all(frames)).flat();
}

/** Up to three bytes other than they were; more often in the body, which is looked at last. */
function damage(valid: Buffer, draw: (below: number) => number): Buffer {
  const copy = Buffer.from(valid);
  const from = draw(8) === 0 ? 4 : Math.min(headBytes, copy.length - 1);
  for (let count = 1 + (draw(4) === 0 ? draw(3) : 0); count > 0; count--)
    copy[from + draw(copy.length - from)] = draw(256);
  return copy;
}

/** Also of another length than it says, or cut short: nothing behind it would be looked at. */
function damageLast(valid: Buffer, draw: (below: number) => number): Buffer {
  const copy = damage(valid, draw);
  if (draw(2) === 0) copy.writeInt32BE(draw(0x7fffffff) - 0x3fffffff, 0);
  return draw(2) === 0 ? copy.subarray(0, draw(copy.length)) : copy;
}

/** Where frames are thrown. */
interface Target {
  readonly network: Network;
  readonly address: Address;
  readonly secured?: boolean;
}

/**
 * Sends what lets it in, and then one frame after the other, each when the last was answered, until
 * it is shown out. So every frame that was sent was looked at: it tells how many those are.
 */
async function throwAt(
  { network, address, secured = false }: Target,
  frames: Iterator<Buffer>,
  beginning: readonly Buffer[],
): Promise<number> {
  const connection = await network.connect(address, { tls: secured ? tls : undefined });
  const over = Promise.withResolvers<void>();
  const answers = new AnswerCount();
  let sent = 0;
  const next = (): void => {
    const { value: bytes, done } = frames.next();
    if (done === true) return connection.end();
    sent++;
    connection.write([bytes]);
  };
  connection.start({
    onData: (chunk) => {
      answers.take(chunk);
      if (answers.count === beginning.length + sent) next();
    },
    onDrain: () => {},
    onClose: () => over.resolve(),
  });
  const patience = setTimeout(() => connection.destroy(), patienceMs);
  if (beginning.length > 0) connection.write(beginning);
  else next();
  await over.promise;
  clearTimeout(patience);
  return sent;
}

/** For one connection; what is not as long as it says comes last, and nothing behind it. */
function* damagedFrames(valid: readonly Buffer[], draw: (below: number) => number) {
  const any = (): Buffer => valid[draw(valid.length)] ?? Buffer.alloc(4);
  for (let count = 1; count < framesEach; count++) yield damage(any(), draw);
  yield damageLast(any(), draw);
}

/** Counts frames in what comes, wherever they are cut. */
class AnswerCount {
  count = 0;
  #left = 0;
  #head: number[] = [];

  take(chunk: Uint8Array): void {
    let at = 0;
    while (at < chunk.length) {
      if (this.#left > 0) {
        const step = Math.min(this.#left, chunk.length - at);
        at += step;
        this.#left -= step;
        if (this.#left === 0) this.count++;
        continue;
      }
      this.#head.push(chunk[at++] ?? 0);
      if (this.#head.length < 4) continue;
      this.#left = Buffer.from(this.#head).readInt32BE(0);
      this.#head = [];
    }
  }
}

/** Repeatable, and good enough to choose bytes. */
function drawing(seed: number): (below: number) => number {
  let state = seed;
  return (below) => {
    state = (state * 48_271) % 2_147_483_647;
    return state % Math.max(1, below);
  };
}

suite('damaged frames during authentication', () => {
  test('close only their own connection', async (context) => {
    const errors: string[] = [];
    const network = new MemoryNetwork(setImmediate);
    const folder = mkdtempSync(join(tmpdir(), 'odradek-frames-'));
    const broker = await startWithin(network, folder, errors);
    context.after(async () => {
      await broker.stop();
      rmSync(folder, { recursive: true });
    });
    const target = { network, address: addressOf(broker, 0) };
    await addEntries(target);
    let warm = 0;
    const told = await throwAll([target], frameCount, (sent) => {
      // Code is compiled and buffers are made on the way to a fifth of it.
      if (warm === 0 && sent >= frameCount / 5) warm = process.memoryUsage().rss;
    });
    await isServed(target);
    const growth = process.memoryUsage().rss - warm;
    context.diagnostic(`${told}, memory ${Math.round(growth / 1e6)} MB more than after a fifth`);
    assert.deepEqual(errors, []);
    assert.ok(growth < growthMax, `memory grew by ${growth} bytes`);
  });

  test('close only their own connection over sockets, with and without TLS', async (context) => {
    const errors: string[] = [];
    await using broker = await start(errors);
    const targets = [false, true].map((secured) => ({
      network: sockets,
      address: addressOf(broker, secured ? 1 : 0),
      secured,
    }));
    await addEntries(targets[0]!);
    context.diagnostic(await throwAll(targets, framesBySockets));
    for (const target of targets) await isServed(target);
    assert.deepEqual(errors, []);
  });

  test('before the TLS handshake are harmless', async () => {
    const errors: string[] = [];
    await using broker = await start(errors);
    const draw = drawing(7);
    const target = { network: sockets, address: addressOf(broker, 1) };
    for (let sent = 0; sent < 100; sent++) {
      const bytes = Buffer.from(Array.from({ length: 3 + draw(300) }, () => draw(256)));
      if (draw(2) === 0) bytes.set([0x16, 0x03, 0x01], 0);
      await throwAt(target, [bytes].values(), []);
    }
    await isServed({ ...target, secured: true });
    assert.deepEqual(errors, []);
  });
});

/** Answers with how many there were, in words. */
async function throwAll(
  targets: readonly Target[],
  count: number,
  progress: (sent: number) => void = () => {},
): Promise<string> {
  const draw = drawing(20261124);
  const valid = [...(await requestsOfAll()), ...ofSasl];
  let [connections, sent] = [0, 0];
  const one = async (): Promise<void> => {
    while (sent < count) {
      progress(sent);
      // Before somebody is in, whatever is no part of coming in is the end at once.
      const isIn = draw(8) > 0;
      const beginning = isIn ? login : login.slice(0, draw(login.length));
      const frames = damagedFrames(isIn || draw(8) === 0 ? valid : ofSasl, draw);
      const target = targets[connections++ % targets.length];
      if (target === undefined) return;
      const looked = await throwAt(target, frames, beginning);
      sent += looked;
    }
  };
  await Promise.all(Array.from({ length: connectionsAtOnce }, one));
  return `${sent} frames on ${connections} connections`;
}

async function addEntries(target: Target): Promise<void> {
  const question = frame(wire.createAcls.request, 3, { creations: entries });
  await isServed(target, loginOf('root'), question);
}

async function isServed(
  { network, address, secured = false }: Target,
  as: readonly Buffer[] = login,
  question: Buffer = frame(wire.metadata.request, 12, { topics: [] }),
): Promise<void> {
  const connection = await network.connect(address, { tls: secured ? tls : undefined });
  const answers = new AnswerCount();
  const served = Promise.withResolvers<void>();
  connection.start({
    onData: (chunk) => {
      answers.take(chunk);
      if (answers.count === as.length + 1) served.resolve();
    },
    onDrain: () => {},
    onClose: () => served.reject(new Error('closed')),
  });
  connection.write([...as, question]);
  await served.promise;
  connection.destroy();
  assert.equal(answers.count, as.length + 1);
}
