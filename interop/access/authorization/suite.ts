/**
 * The suite "authorization": users with no, some, prefixed and all permissions call each API. Our
 * node must return the same error codes and authorized operations as Apache Kafka.
 */

import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { Client } from '@odradek/client';
import {
  decode,
  encodeRequestFrame,
  type Listener,
  type MessageDefinition,
  skipResponseHeader,
  ZERO_UUID,
} from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { eventually } from '@odradek/world/testing';
import type { NodeKind } from '../../harness/brokers/nodes.ts';
import { startNode } from '../../harness/brokers/nodes.ts';
import { createTopics } from '../../harness/brokers/topics.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { needed } from '../../harness/programs/servers.ts';
import { java } from '../../harness/programs/toolchains.ts';
import { answersOfApache } from '../../harness/recorded.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import type { Ask } from './ask.ts';
import { asks, isOnPurpose, missingAsks } from './asks.ts';
import { preparations } from './preparations.ts';
import { subnetAnswers, subnetHosts } from './subnets.ts';

export const authorization: Suite = {
  name: 'authorization',
  proves: 'each API allows and refuses the same requests as in Apache Kafka',
  inputs: ['packages/broker'],
  hasLongRun: true,
  run: runAuthorization,
};

const users = ['none', 'allow', 'deny', 'prefixed', 'super'] as const;
const listeners: readonly Listener[] = ['broker', 'controller'];
type Answers = ReadonlyMap<string, string>;

async function runAuthorization(score: Score, options: SuiteOptions): Promise<void> {
  for (const missing of missingAsks()) score.fail('each API', missing);
  const expected = await answersOfApache(options, {
    name: 'authorization',
    cases: [...[...asks, ...preparations].map(caseOf), users, subnetHosts, answersOf, makeEntries],
    ask: async () => {
      needed(await java());
      return [...(await answersOf('apache'))];
    },
  });
  const actual = await answersOf(options.target);
  for (const [name, codes] of expected) {
    const found = actual.get(name) ?? 'no answer';
    if (found === codes || isOnPurpose(name)) score.pass(name);
    else score.fail(name, `expected ${codes}, not ${found}`);
  }
}

function caseOf({ request, version, body }: Ask): unknown {
  return [request.name, version, body];
}

async function answersOf(kind: NodeKind): Promise<Answers> {
  const ports = { port: await freePort(), controllerPort: await freePort() };
  const sasl = await freePort();
  await using node = await startNode({ kind, ports, properties: propertiesOf(ports, sasl) });
  const own = users.flatMap((user) => listeners.flatMap((listener) => topicsOf(user, listener)));
  const names = [...own, 't-nobody', 't-nobody-either'];
  await createTopics(node.bootstrap, names);
  await makeEntries(node.bootstrap);
  const ids = await idsIn(node.bootstrap, names);
  const idOf = (topic: string): string => ids.get(topic) ?? ZERO_UUID;
  await prepare(sasl, idOf);
  const answers = new Map<string, string>();
  for (const listener of listeners) {
    const port = listener === 'broker' ? sasl : ports.controllerPort;
    for (const user of users) {
      using open = new DisposableStack();
      let last: Asking | undefined;
      for (const ask of asks) {
        if (!ask.request.listeners.includes(listener)) continue;
        // Each request has its own connection, because some answers close it.
        if (!ask.keepsConnection) last?.[Symbol.dispose]();
        const connection =
          ask.keepsConnection && last !== undefined ? last : await enter(port, user);
        last = connection;
        open.use(connection);
        const answer = await answerTo(connection, ask, ask.body(nameAt(user, listener), idOf));
        let key = `${listener}, ${user}: ${ask.request.name} v${ask.version}`;
        assert.doesNotMatch(answer, notReady, `${kind}, ${key}: not ready: ${answer}`);
        while (answers.has(key)) key += ' again';
        answers.set(key, answer);
      }
    }
  }
  using nobody = await enter(sasl, 'none');
  const describe = (name: string): Promise<string> =>
    answerTo(
      nobody,
      { ...wire.metadata, version: 12 },
      { topics: [{ name }], allowAutoTopicCreation: false },
    );
  return new Map([...answers, ...(await subnetAnswers(node.bootstrap, 'none', describe))]);
}

async function prepare(port: number, idOf: (topic: string) => string): Promise<void> {
  using connection = await enter(port, 'super');
  for (const user of users) {
    for (const ask of preparations) {
      await eventually(async () => {
        const answer = await answerTo(connection, ask, ask.body(user, idOf));
        assert.match(answer, /^(errorCode=0 ?)+$/, `${ask.request.name} for ${user}: ${answer}`);
      });
    }
  }
}

function namesOf(user: string): readonly string[] {
  return listeners.flatMap((listener) => {
    const name = nameAt(user, listener);
    return [name, `${name}-spare`, `${name}-shared`];
  });
}

/** The names differ for each listener, because some requests delete resources. */
function nameAt(user: string, listener: Listener): string {
  return listener === 'broker' ? user : `${user}-at-controller`;
}

function topicsOf(user: string, listener: Listener): readonly string[] {
  const topic = `t-${nameAt(user, listener)}`;
  return [topic, `${topic}-spare`];
}

function propertiesOf(
  ports: { readonly port: number; readonly controllerPort: number },
  sasl: number,
): Record<string, string> {
  const clients = `PLAINTEXT://127.0.0.1:${ports.port},SASL://127.0.0.1:${sasl}`;
  const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule';
  const passwords = users.map((user) => `user_${user}="secret"`).join(' ');
  const login = `${plain} required username="super" password="secret" ${passwords};`;
  return {
    listeners: `${clients},CONTROLLER://127.0.0.1:${ports.controllerPort}`,
    'advertised.listeners': clients,
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.controller.protocol': 'PLAIN',
    'listener.name.sasl.plain.sasl.jaas.config': login,
    'listener.name.controller.plain.sasl.jaas.config': login,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:super;User:ANONYMOUS',
    'delegation.token.secret.key': 'interop',
    // A coordinator that has answered for one key has then loaded all keys.
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
    'share.coordinator.state.topic.num.partitions': '1',
  };
}

async function idsIn(
  bootstrap: string,
  names: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  await using client = new Client({ bootstrapServers: bootstrap });
  const described = await eventually(() => client.admin().describeTopics(names));
  return new Map(described.map(({ name, id }) => [name, id]));
}

async function makeEntries(bootstrap: string): Promise<void> {
  await using client = new Client({ bootstrapServers: bootstrap });
  const resources = [
    { resourceType: 'topic', prefix: 't-' },
    { resourceType: 'group', prefix: 'g-' },
    { resourceType: 'transactional_id', prefix: 'x-' },
  ] as const;
  const anything = { host: '*', operation: 'all' } as const;
  const entries = (['allow', 'deny', 'prefixed'] as const).flatMap((user) => {
    const mine = { ...anything, principal: `User:${user}`, permission: 'allow' } as const;
    const isPrefix = user === 'prefixed';
    const own = resources.flatMap(({ resourceType, prefix }) =>
      (isPrefix ? ['pre'] : namesOf(user)).map((name) => ({
        ...mine,
        resourceType,
        resourceName: `${prefix}${name}`,
        patternType: isPrefix ? ('prefixed' as const) : ('literal' as const),
      })),
    );
    const cluster = {
      ...mine,
      resourceType: 'cluster',
      resourceName: 'kafka-cluster',
      patternType: 'literal',
    } as const;
    // The user with a prefix has no permissions for the cluster, to test topic permissions alone.
    const all = isPrefix ? own : [...own, cluster];
    return user === 'deny'
      ? all.flatMap((entry) => [entry, { ...entry, permission: 'deny' as const }])
      : all;
  });
  const distinct = new Set(entries.map((entry) => JSON.stringify(entry))).size;
  await client.admin().createAcls(entries);
  // The controller answers before the broker's authorizer has the entries.
  await eventually(async () => {
    assert.equal((await client.admin().describeAcls()).length, distinct);
  });
}

interface Asking extends Disposable {
  ask(request: MessageDefinition, version: number, body: object): Promise<Buffer | undefined>;
}

/** Opens a connection. The node may close it instead of answering. */
async function open(port: number): Promise<Asking> {
  const socket = connect({ host: '127.0.0.1', port });
  await new Promise((resolve, reject) => socket.once('connect', resolve).once('error', reject));
  let bytes = Buffer.alloc(0);
  let waiting: ((frame: Buffer | undefined) => void) | undefined;
  socket.on('data', (chunk: Buffer) => {
    bytes = Buffer.concat([bytes, chunk]);
    if (bytes.length < 4 || bytes.length < 4 + bytes.readInt32BE(0)) return;
    const frame = bytes.subarray(4, 4 + bytes.readInt32BE(0));
    bytes = bytes.subarray(4 + frame.length);
    waiting?.(frame);
  });
  socket.setTimeout(SILENCE_MS, () => socket.destroy());
  socket.on('error', () => waiting?.(undefined));
  socket.on('close', () => waiting?.(undefined));
  return {
    ask: (request, version, body) =>
      new Promise((resolve) => {
        if (socket.destroyed) return resolve(undefined);
        waiting = resolve;
        const head = { correlationId: 1, clientId: 'interop' };
        for (const part of encodeRequestFrame(request, version, head, body)) socket.write(part);
      }),
    [Symbol.dispose]: () => socket.destroy(),
  };
}

async function enter(port: number, user: string): Promise<Asking> {
  const connection = await open(port);
  await connection.ask(wire.saslHandshake.request, 1, { mechanism: 'PLAIN' });
  const authBytes = Buffer.from(`\0${user}\0secret`);
  const frame = await connection.ask(wire.saslAuthenticate.request, 2, { authBytes });
  if (frame === undefined) throw new Error(`${user} could not come in`);
  const at = skipResponseHeader(wire.saslAuthenticate.response, 2, frame);
  const { errorCode } = decode(wire.saslAuthenticate.response, 2, frame, at);
  if (errorCode !== 0) throw new Error(`${user} could not come in: ${errorCode}`);
  return connection;
}

/** Errors of a coordinator that is not ready, which say nothing about permissions. */
const notReady = /errorCode=(14|15|16)\b/i;
const SILENCE_MS = 60_000;

async function answerTo(
  connection: Asking,
  { request, response, version }: Pick<Ask, 'request' | 'response' | 'version'>,
  body: object,
): Promise<string> {
  const frame = await connection.ask(request, version, body);
  if (frame === undefined) return 'closed';
  const at = skipResponseHeader(response, version, frame);
  const codes = codesIn(decode(response, version, frame, at)).toSorted();
  const telling = codes.filter((code) => !isIrrelevant(request, code));
  return (isOfAllTopics(request) ? [...new Set(telling)] : telling).join(' ');
}

/** The number of partitions without an error depends on their initialization. */
function isIrrelevant(request: MessageDefinition, code: string): boolean {
  const isShared = ['ShareFetchRequest', 'ShareAcknowledgeRequest'].includes(request.name);
  return isShared && code.endsWith('rrorCode=0');
}

/** The number of topics depends on the internal topics created so far. */
function isOfAllTopics(request: MessageDefinition): boolean {
  return request.name === 'MetadataRequest';
}

/** All error codes and authorized operations in an answer. */
function codesIn(value: unknown, name = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((each) => codesIn(each, name));
  if (value instanceof Uint8Array || value === null) return [];
  if (typeof value === 'object') {
    return Object.entries(value).flatMap(([field, each]) => codesIn(each, field));
  }
  return /errorCode|Operations$/i.test(name) ? [`${name}=${String(value)}`] : [];
}
