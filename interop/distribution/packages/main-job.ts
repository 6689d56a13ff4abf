/** What every installation must do: a node with console, registry, Connect and SQL, and the command. */
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@odradek/world/testing';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { ended, killGroup, runOrThrow, startInBackground } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { type Machine, patient } from './installs.ts';

/** `command` is the path of an installed `odradek`. */
export async function runMainJob(command: string, env: Machine): Promise<void> {
  const cwd = temporaryFolder('main-job');
  const odradek = async (args: readonly string[], more = {}): Promise<string> =>
    (await runOrThrow(command, args, { ...patient, cwd, env, ...more })).stdout;
  await odradek(['connect', 'new', 'counter']);
  const address = `127.0.0.1:${await freePort()}`;
  const web = `http://127.0.0.1:${await freePort()}`;
  const registry = `http://127.0.0.1:${await freePort()}`;
  const connect = `http://127.0.0.1:${await freePort()}`;
  const sql = `http://127.0.0.1:${await freePort()}`;
  const gateway = `http://127.0.0.1:${await freePort()}`;
  const overrides = [
    `listeners=PLAINTEXT://${address},CONTROLLER://127.0.0.1:0`,
    'metrics.http.listener=http://127.0.0.1:0',
    `console.listener=${web}`,
    `schema.registry.listener=${registry}`,
    `connect.listener=${connect}`,
    `sql.listener=${sql}`,
    `gateway.listener=${gateway}`,
    'connect.plugin.path=counter',
  ].flatMap((each) => ['--override', each]);
  const logFile = join(cwd, 'node.log');
  const node = startInBackground(command, ['start', ...overrides], { cwd, env, logFile });
  try {
    await untilStarted(node, logFile);
    const cluster = ['--bootstrap-server', address];
    const stdinFile = join(cwd, 'input');
    writeFileSync(stdinFile, 'two spools\n');
    await odradek(['topics', 'create', 'orders', ...cluster]);
    for (const codec of ['snappy', 'lz4']) {
      await odradek(['produce', '--topic', 'orders', '--compression', codec, ...cluster], {
        stdinFile,
      });
    }
    const read = await odradek([
      'consume',
      'orders',
      '--from-beginning',
      '--until-end',
      ...cluster,
    ]);
    assert.equal(read, 'two spools\ntwo spools\n');
    const query = 'SELECT _value, count(*) AS n FROM orders GROUP BY ALL';
    const answer = await odradek(['sql', query, '--format', 'csv', '--url', sql]);
    assert.match(answer, /^_value,n\r?\ntwo spools,2\r?\n$/);

    assert.match(await textAt(`${gateway}/topics/orders/records?from=earliest`), /two spools/);
    assert.match(await textAt(web), /console\.js/);
    assert.match(await textAt(`${web}/licenses.txt`), /preact/);
    const registered = await textAt(`${registry}/subjects/orders-value/versions`, {
      schema: '"string"',
    });
    assert.equal(JSON.parse(registered).id, 1);
    await odradek(['connect', 'apply', 'counter/example.properties', '--url', connect]);
    await eventually(async () =>
      assert.match(await textAt(`${connect}/connectors/counter/topics`), /numbers/),
    );

    node.kill('SIGTERM');
    assert.equal(await ended(node), 0);
    assert.doesNotMatch(readFileSync(logFile, 'utf8'), /ERROR|Warning/);
  } catch (error) {
    throw new Error(`${String(error)}\n${readFileSync(logFile, 'utf8').slice(-1500)}`, {
      cause: error,
    });
  } finally {
    killGroup(node, 'SIGKILL');
  }
}

/** Waits as long as an installation may take, unless the process ends. */
export async function untilStarted(node: ChildProcess, logFile: string): Promise<void> {
  const log = (): string => readFileSync(logFile, 'utf8');
  const isStarted = (): boolean => log().includes('Kafka Server started');
  await eventually(() => assert.ok(isStarted() || node.exitCode !== null), patient);
  assert.ok(isStarted(), log());
}

/** With a body, it is a POST. */
async function textAt(url: string, body?: object): Promise<string> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(
    url,
    body && { method: 'POST', headers, body: JSON.stringify(body) },
  );
  const text = await response.text();
  assert.equal(response.status, 200, `${url}: ${text}`);
  return text;
}
