/** Connect, the mirror, the console and Streams, started as users do, with the file of a Java client. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { scripts, startNode } from '../harness/brokers/nodes.ts';
import { readTopic } from '../harness/brokers/read-topic.ts';
import { createTopics } from '../harness/brokers/topics.ts';
import { temporaryFolder } from '../harness/programs/cache.ts';
import { killGroup, startInBackground } from '../harness/programs/command.ts';
import { freePort } from '../harness/programs/ports.ts';
import { type Properties, propertiesText } from '../harness/programs/properties.ts';
import type { Score } from '../harness/suite.ts';

export const WAIT = { timeoutMs: 30_000 } as const;

interface Access {
  /** With `bootstrap.servers`. */
  readonly login: Properties;
  readonly env?: Readonly<Record<string, string>>;
  /** A user with a password on the same listener. Without one, the console lets everybody in. */
  readonly visitor?: { readonly username: string; readonly password: string };
}

/** `open` is an address of the same cluster that needs no login. */
export async function servicesLogIn(score: Score, open: string, access: Access): Promise<void> {
  await score.check('a Connect worker copies a file', () => copyFile('lines', access));
  await score.check('mirroring goes both ways', () => mirrorBothWays(open, 'other', access));
  await score.check('the console lists the topics', () => listInConsole(open, access));
  await score.check('a Streams application copies a topic', () => copyWithStreams(open, access));
}

export async function copyFile(topic: string, { login, env }: Access): Promise<void> {
  const copy = fileOf('');
  const files = [
    {
      ...login,
      listeners: `http://127.0.0.1:${await freePort()}`,
      // A worker cannot check its callers without SASL, and starts only if that is accepted.
      ...(String(login['security.protocol']).startsWith('SASL')
        ? {}
        : { 'authentication.method': 'NONE' }),
      'offset.storage.file.filename': fileOf(''),
    },
    { name: 'in', 'connector.class': 'FileStreamSource', file: fileOf('one\ntwo\n'), topic },
    { name: topic, 'connector.class': 'FileStreamSink', file: copy, topics: topic },
  ];
  using worker = startScript('connect-standalone.sh', files.map(fileOf), env);
  await eventually(
    () => assert.equal(readFileSync(copy, 'utf8'), 'one\ntwo\n', worker.log()),
    WAIT,
  );
}

export async function mirrorBothWays(
  open: string,
  name: string,
  { login, env }: Access,
): Promise<void> {
  await using other = await startNode({ kind: 'odradek' });
  const topic = `mirrored-${name}`;
  for (const bootstrap of [open, other.bootstrap]) await send(bootstrap, topic, bootstrap);
  const args = [
    ...['mirror', '--both-ways', '--topics', topic, '--to', `${name}=${other.bootstrap}`],
    ...['--from', `secured=${login['bootstrap.servers']}`, '--from-config', fileOf(login)],
  ];
  using mirror = startScript('odradek', args, env);
  assert.equal(await firstValue(other.bootstrap, `secured.${topic}`).catch(mirror.log), open);
  assert.equal(await firstValue(open, `${name}.${topic}`).catch(mirror.log), other.bootstrap);
}

async function listInConsole(open: string, { login, env, visitor }: Access): Promise<void> {
  await createTopics(open, ['shown']);
  const url = `http://127.0.0.1:${await freePort()}`;
  const args = ['console', '--listener', url, '--command-config', fileOf(login)];
  if (visitor === undefined) args.push('--override', 'authentication.method=NONE');
  using server = startScript('odradek', args, env);
  await eventually(() => assert.match(server.log(), /console listens/), WAIT);
  const ask = (name: string, body: object, cookie = '') => {
    const headers = { 'content-type': 'application/json', cookie };
    return fetch(`${url}/api/${name}`, { method: 'POST', headers, body: JSON.stringify(body) });
  };
  const signedIn = visitor && (await ask('signIn', visitor));
  const cookie = signedIn?.headers.get('set-cookie')?.split(';')[0];
  assert.match(await (await ask('topics', {}, cookie)).text(), /"shown"/);
}

async function copyWithStreams(open: string, { login, env }: Access): Promise<void> {
  await createTopics(open, ['streamed']);
  await send(open, 'to-stream', 'value');
  const args = ['streams', 'run', join(import.meta.dirname, 'streams-copy.ts')];
  using application = startScript('odradek', args, { ...env, CLIENT_FILE: fileOf(login) });
  assert.equal(await firstValue(open, 'streamed').catch(application.log), 'value');
}

async function send(bootstrapServers: string, topic: string, value: string): Promise<void> {
  await using client = new Client({ bootstrapServers });
  await client.producer().send({ topic, value });
}

async function firstValue(bootstrap: string, topic: string): Promise<string> {
  return String((await readTopic(bootstrap, topic, 1))[0]?.value);
}

export function startScript(
  name: string,
  args: readonly string[],
  env: Access['env'] = {},
): Disposable & { readonly log: () => string } {
  const logFile = fileOf('');
  const child = startInBackground(join(scripts, name), args, { logFile, env });
  return {
    log: () => readFileSync(logFile, 'utf8'),
    [Symbol.dispose]: () => killGroup(child, 'SIGKILL'),
  };
}

export function fileOf(content: string | Properties): string {
  const isText = typeof content === 'string';
  const file = join(temporaryFolder('services'), isText ? 'text' : 'settings.properties');
  writeFileSync(file, isText ? content : propertiesText(content));
  return file;
}
