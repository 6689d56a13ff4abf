import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { eventually, until } from '@odradek/world/testing';
import { HttpListener } from './listener.ts';
import { ServiceProcess, type ServiceProcessOptions } from './service-process.ts';
import type { EchoMessages } from './testing/echo-process.ts';

async function start(t: TestContext, own: Partial<ServiceProcessOptions<EchoMessages>>) {
  const told: string[] = [];
  const tell = (message: string): void => void told.push(message);
  const report = { error: tell, warn: tell, info: tell, debug: () => undefined };
  const place = { host: '127.0.0.1', port: 0, tls: undefined, report };
  const child = new ServiceProcess<EchoMessages>({
    ...place,
    name: 'the echo',
    script: new URL('./testing/echo-process.ts', import.meta.url),
    stopMsMax: 60_000,
    start: () => 'busy',
    answer: () => 'answer',
    onEvent: tell,
    ...own,
  });
  const listener = await HttpListener.open({ ...place, loadServer: async () => child });
  t.after(() => listener.close());
  const ask = async () => (await text(connect(listener.port, place.host))).split(' ');
  return { child, told, ask };
}

test('a process gets connections, updates and answers, and is replaced after a crash', async (t) => {
  let answer = (): string => 'answer';
  const { child, told, ask } = await start(t, { answer: () => answer() });
  child.update(() => assert.fail('no process runs'));
  const [pid, ...rest] = await ask();
  assert.deepEqual(rest, ['busy', 'answer']);
  child.update(() => 'renewed');
  answer = () => {
    throw new Error('none');
  };
  assert.deepEqual(await ask(), [pid, 'renewed', 'Error:', 'none']);
  process.kill(Number(pid), 'SIGKILL');
  await until('the crash is reported', () => told.includes("the echo's process ended"));
  assert.equal((await ask())[1], 'busy');
  await child.stop();
  await until('it has stopped in order', () => told.includes('stopped'));
});

test('no connection is lost to a process that ends because it is idle', async (t) => {
  const { told, ask } = await start(t, { start: () => 'idle' });
  for (const pids = new Set(); pids.size < 4;) {
    const [pid, ...rest] = await ask();
    assert.deepEqual(rest, ['idle', 'answer']);
    pids.add(pid);
  }
  assert.deepEqual(new Set(told), new Set(['stopped']));
});

test('a failure to start closes the connection, and is reported', async (t) => {
  const { told, ask } = await start(t, { start: () => assert.fail('no keys') });
  assert.deepEqual(await ask(), ['']);
  assert.deepEqual(told, ['cannot accept a connection']);
});

test('a process has the time of its parent, while the clock of the machine is wrong', async (t) => {
  const DAY_MS = 86_400_000;
  let days = 8;
  const clock = { nowMs: () => Date.now() + days * DAY_MS };
  const { ask } = await start(t, { start: () => 'time', clock });
  const daysAhead = async () =>
    Math.abs(Math.round((Number((await ask())[1]) - Date.now()) / DAY_MS));
  assert.equal(await daysAhead(), 8);
  days = 0;
  await eventually(async () => assert.equal(await daysAhead(), 0));
});
