/** Bundles applications of the client with esbuild, and runs them where no package is installed. */
import assert from 'node:assert/strict';
import { copyFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import type { Score } from '../../harness/suite.ts';
import { packageOf } from './installs.ts';

/** `application` is a folder in which the client is installed. */
export async function tryBundling(score: Score, application: string): Promise<void> {
  for (const file of ['bundled.mjs', 'round-trip.cjs']) {
    copyFileSync(join(import.meta.dirname, file), join(application, file));
  }
  const module = join(application, 'bundled.mjs');
  await score.check('a module, bundled as CommonJS', () => bundleAndRun(module, []));
  await score.check('a module, bundled as a module', () => bundleAndRun(module, ['--format=esm']));
  await score.check('the reader of properties, bundled without its optional packages', async () => {
    const entry = "'@odradek/client/properties'";
    const programs = {
      'properties.cjs': `console.log(typeof require(${entry}).clientSecurity);`,
      'properties.mjs': `import { clientSecurity } from ${entry}; console.log(typeof clientSecurity);`,
    };
    for (const [file, text] of Object.entries(programs)) {
      writeFileSync(join(application, file), text);
      const program = await bundle(join(application, file), []);
      assert.equal((await runOrThrow(process.execPath, [program])).stdout, 'function\n');
    }
  });
  await score.check('CommonJS, bundled', async () => {
    await using broker = await startBroker();
    const program = await bundle(join(application, 'round-trip.cjs'), []);
    await runOrThrow(process.execPath, [program, broker.bootstrapServers]);
  });
}

/** Runs `bundled.mjs`, or a copy of it. It copies what a client with the native libraries has written. */
export async function bundleAndRun(source: string, flags: readonly string[]): Promise<void> {
  await using broker = await startBroker();
  await using client = new Client({ bootstrapServers: broker.bootstrapServers });
  await client.admin().createTopics(['in', 'out'].map((name) => ({ name, partitions: 1 })));
  const text = Array.from({ length: 30_000 }, (_, at) => `spool ${(at * at) % 977}`).join();
  const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
  for (const compression of codecs) {
    await client.producer({ compression }).send({ topic: 'in', key: compression, value: text });
  }
  const program = await bundle(source, flags);
  const { stderr } = await runOrThrow(process.execPath, [program, broker.bootstrapServers]);
  assert.equal(stderr, '');
  const records = client.consumer({ topics: 'out', autoOffsetReset: 'earliest' }).records();
  for (const codec of codecs) {
    const { value: record } = await records.next();
    assert.equal(String(record?.key), codec);
    assert.ok(String(record?.value) === text, `the copy with ${codec} is the same`);
  }
}

async function bundle(source: string, flags: readonly string[]): Promise<string> {
  const esbuild = join(await packageOf('esbuild', '0'), 'bin/esbuild');
  const stdoutFile = join(
    temporaryFolder('bundle'),
    flags.includes('--format=esm') ? 'app.mjs' : 'app.js',
  );
  const args = [source, '--bundle', '--platform=node', ...flags];
  const { stderr } = await runOrThrow(esbuild, args, { cwd: dirname(source), stdoutFile });
  assert.equal(stderr, '', 'esbuild has no warning');
  return stdoutFile;
}
