import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { run, Stage } from '../../testing/stage.ts';

const root = join(import.meta.dirname, '../../../../..');
const folder = mkdtempSync(join(tmpdir(), 'odradek-streams-'));
symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
const stage = await Stage.start();
after(async () => {
  await stage[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

function odradek(line: string, source: string | Buffer) {
  writeFileSync(join(folder, 'app.mts'), source);
  const args = [join(root, 'packages/cli/src/main.mjs'), 'streams', ...line.split(' ')];
  return promisify(execFile)(process.execPath, args, { cwd: folder, timeout: 120_000 });
}

/** Instance 0 runs the application itself, and the others leave that to the command. */
const application = `
  import { serdes } from '@odradek/client';
  import { KafkaStreams, StreamsBuilder } from '@odradek/streams';
  const texts = { key: serdes.string, value: serdes.string };
  const builder = new StreamsBuilder();
  builder.stream('in', texts).groupBy((value) => value, texts).count({ store: 'counts' });
  builder.table('app-input-changelog', { ...texts, store: 'table' });
  const app = new KafkaStreams(builder.build({ optimize: 'all' }), {
    applicationId: 'app',
    bootstrapServers: '${stage.broker.bootstrapServers}',
    commitIntervalMs: 100,
  });
  if (process.env.ODRADEK_STREAMS_INSTANCE === '0') await app.run();`;

test('the topology of a UTF-16 file is drawn without starting its application', async () => {
  const { stdout } = await odradek(
    'describe app.mts --mermaid',
    Buffer.from(`\ufeff${application}`, 'utf16le'),
  );
  assert.match(stdout, /^flowchart TD\n.*\[\("counts"\)\]/s);
  assert.match((await stage.run('streams lag app')).error, /there is no streams application app/);
});

test('a check is not cut short by what its file does after a run', async () => {
  const ending = `${application}
    app.onStateChange(() => console.log('cleaning up'));
    setImmediate(() => process.exit(0));
    await app.run();
    console.log('cleaning up');
    process.exit(0);`;
  await assert.rejects(odradek('check app.mts', ending), {
    code: 1,
    stdout: /^TYPE(?![^]*cleaning up)[^]*missing/,
  });
});

test('an application is run, inspected, stopped and reset', { timeout: 120_000 }, async (t) => {
  const until = async (line: string, expected: RegExp) => {
    while (!expected.test((await stage.run(line)).out))
      await delay(250, undefined, { signal: t.signal });
  };
  await stage.run('topics create in app-input-changelog');
  await stage.run('produce --topic in', { input: 'a\nb\n' });
  const running = odradek('run app.mts --instances 2', application);
  t.after(() => running.child.kill());
  await until('streams describe app', /2 instances.*changelog +app-counts-changelog.*0_0/s);
  await until('streams lag app', /0_0 +in +0 +2 +2 +0/);
  assert.match((await stage.run('streams reset app --execute')).error, /app is running/);
  assert.match((await odradek('check app.mts', application)).stdout, /store +counts +kept/);
  await stage.run('topics alter in --partitions 2');
  await until('streams describe app', /It cannot run: Existing topic app-counts-/);
  await until('doctor --watch 0.01', /has running instances but processes nothing/);
  const refusal = { code: 1, stdout: /misread, refused.*partitions: 1/s };
  await assert.rejects(odradek('check app.mts', application), refusal);
  running.child.kill('SIGTERM');
  await running;

  assert.match((await stage.run('streams reset app')).error, /Nothing was changed/);
  const { topics } = JSON.parse((await stage.run('streams reset app --execute --json')).out);
  assert.deepEqual(topics, [
    'app-counts-repartition',
    'app-counts-changelog',
    'app-odradek-version-changelog',
  ]);
  assert.doesNotMatch((await stage.run('topics list')).out, /app-counts/);
  assert.equal((await stage.run('streams describe app')).status, 1);
});

test('when one instance fails, the others are stopped', async () => {
  const source =
    "if (process.env.ODRADEK_STREAMS_INSTANCE === '0') await new Promise(() => setInterval(() => {}, 1000));";
  const stderr = /has no application.*Instance 1 ended with status 1/s;
  await assert.rejects(odradek('run app.mts --instances 2', source), { code: 1, stderr });
});

test('wrong arguments are explained', async () => {
  assert.match((await run('streams run missing.ts')).error, /there is no file missing.ts/);
  assert.match((await run('streams run app.ts --instances 0')).error, /auto, or a number from 1/);
  assert.match(
    (await stage.run('streams describe app --mermaid')).error,
    /needs the application's file/,
  );
});
