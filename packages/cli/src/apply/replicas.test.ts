/** `odradek apply` where the number of brokers counts. */
import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { runCommand } from '../run-command.ts';
import { captured, run } from '../testing/stage.ts';
import { ThreeNodes } from '../testing/three-nodes.ts';

const folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-replicas-'));
const file = join(folder.path, 'r.yaml');
after(() => folder.remove());

function declare(factor: number, minimum: number): void {
  const configs = `configs: {min.insync.replicas: ${minimum}}`;
  writeFileSync(
    file,
    `topics: [{name: t, partitions: 2, replicationFactor: ${factor}, ${configs}}]`,
  );
}

test('waits for brokers, and changes replicas and their minimum in a safe order', async () => {
  await using nodes = await ThreeNodes.start();
  await nodes.stopNode(3);
  declare(3, 2);
  await eventually(async () => {
    const { error } = await nodes.run(`apply ${file} --dry-run`);
    assert.match(error, /r.yaml:1: topic t needs 3 brokers, but only 2 are running\n.*--wait/);
  });
  const { context, outcome } = captured();
  const words = ['apply', file, '--wait', '120', '--bootstrap-server', nodes.bootstrapServers];
  const waiting = runCommand(words, context);
  await eventually(() => assert.match(outcome(0).error, /^waiting: .*needs 3 brokers/));
  await nodes.startNode(3);
  assert.equal(await waiting, 0, outcome(0).error);

  declare(1, 1);
  const lowered = await nodes.run(`apply ${file}`);
  assert.match(
    lowered.out,
    /applied: change configs.*\napplied: change the replication/,
    lowered.error,
  );
  declare(2, 2);
  const raised = await nodes.run(`apply ${file}`);
  assert.match(
    raised.out,
    /applied: change the replication.*\napplied: change configs/,
    raised.error,
  );
  assert.equal((await nodes.run(`apply ${file}`)).out, 'Nothing to change.\n');
  declare(1, 2);
  assert.match((await nodes.run(`apply ${file}`)).error, /r.yaml:1: t has min.insync.replicas=2/);
});

test('waits for the registry and for Connect, and says so when it gives up', async () => {
  const url = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  for (const [yaml, what] of [
    [`schemas: [{subject: s, schema: '"int"'}]`, 'schema registry'],
    ['connectors: [{name: c, config: {connector.class: C}}]', 'Connect worker'],
  ] as const) {
    writeFileSync(file, yaml);
    const line = `apply ${file} --bootstrap-server ${url.slice(7)} --registry ${url} --url ${url}`;
    const { status, error } = await run(`${line} --wait 1`);
    assert.equal(status, 1);
    assert.match(error, new RegExp(`${what}.*Gave up after --wait 1`, 's'));
  }
});
