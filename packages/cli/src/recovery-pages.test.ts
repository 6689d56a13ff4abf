/** Recovers a cluster of real processes with the commands of the manual. */
// Runs in a process of its own, since it waits for real nodes for minutes.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { isLongRun } from '@odradek/world/testing/run-length';
import { ManualPage } from './testing/manual-page.ts';

test('records survive a new disk, a power cut and a reset of metadata', {
  timeout: 400_000,
}, async () => {
  await using page = await ManualPage.open('one-node-to-three.md');
  await page.runThrough('Start node 1 with its file');
  for (const name of ['replace-a-disk.md', 'after-a-power-cut.md']) {
    page.turnTo(name);
    await page.runThrough();
  }
  const refusal = await page.run('bin/odradek storage reset-metadata data2 2>&1 || true');
  assert.match(refusal, /stop the node first/);
  const output = await page.run(`kill $node2; wait $node2
    bin/odradek storage reset-metadata data2
    bin/odradek start 2.properties > 2.log 2>&1 &
    until bin/odradek cluster status; do sleep 1; done
    bin/odradek consume orders --from-beginning --until-end | sort`);
  assert.match(output, /^moved the metadata log to [^]*first\nsecond\n$/);
});

if (isLongRun)
  test('an old backup founds no second quorum, and no intact replica is dropped', {
    timeout: 400_000,
  }, async () => {
    await using page = await ManualPage.open('one-node-to-three.md');
    await page.runThrough('The node that you have');
    await page.run('kill -STOP $node1; cp -a data single; rm single/.lock; kill -CONT $node1');
    await page.runThrough('Stop node 1');
    await page.run('rm -r data; mv single data');
    // With its file it asks the others. Without, they find it.
    for (const words of ['1.properties 2>&1', '2>&1']) {
      assert.match(await page.run(`bin/odradek start ${words} || true`), /leads another quorum/);
    }
    await page.run('bin/odradek storage reset-metadata data');
    await page.runThrough('Start node 1 with its file');

    const all = '--bootstrap-server localhost:9092,localhost:9094';
    await page.run(`bin/odradek topics create one --replication-factor 3 --config min.insync.replicas=1 ${all}
    echo intact | bin/odradek produce --topic one ${all}`);
    const lower = 'bin/odradek topics alter one --replication-factor 1';
    const kept = /one-0 +\S+ +(\d)/.exec(await page.run(`${lower} --validate-only`))![1];
    const segment = join(
      page.folder,
      kept === '1' ? 'data' : `data${kept}`,
      `one-0/${'0'.repeat(20)}.log`,
    );
    writeFileSync(segment, readFileSync(segment, 'latin1').replace('intact', 'broken'), 'latin1');
    assert.match(await page.run(`${lower} 2>&1 || true`), /no replica was removed/);
    const output = await page.run(`until ${lower}; do sleep 1; done
    bin/odradek consume one orders --from-beginning --until-end | sort`);
    assert.match(output, /first\nintact\nsecond\n$/);
  });
