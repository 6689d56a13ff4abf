/** Tests the cluster commands with a single node; interop tests use several. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after, before, suite } from 'node:test';
import { startBroker } from '@odradek/broker';
import { freePorts } from '@odradek/world/testing/free-ports';
import { run, Stage } from '../../testing/stage.ts';

let stage: Stage;
before(async () => {
  stage = await Stage.start();
});
after(() => stage[Symbol.asyncDispose]());

suite('quorum commands', () => {
  test('show the leader', async () => {
    const { status, out } = await stage.run('quorum');
    assert.equal(status, 0);
    assert.match(out, /^leader 1, epoch 1, committed to \d+\nNODE +ROLE +ADDRESS +DIRECTORY /);
    assert.match(out, /^ +1 +leader +\S+:\d+ +[\w-]{22} +\d+ +0 +\d+ ms ago/m);
    const { members } = JSON.parse((await stage.run('quorum --json')).out) as {
      members: { id: number; role: string; lag: number }[];
    };
    assert.deepEqual(
      members.map(({ id, role, lag }) => [id, role, lag]),
      [[1, 'leader', 0]],
    );
  });

  test('say what is missing before a change', async () => {
    const refused: [line: string, status: number, words: RegExp][] = [
      ['cluster add-voter', 2, /give exactly one node id\nSee: odradek cluster add-voter --help/],
      ['cluster add-voter 2', 2, /no address given: --at HOST:PORT/],
      ['cluster add-voter 1 --at h:1', 1, /node 1 is a voter already.*\n.*remove-voter 1/],
      ['cluster add-voter 2 --at h:1', 1, /node 2 does not follow.*\n.*--no-initial-controllers/],
      ['cluster remove-voter 2', 1, /node 2 is not a voter\nThe voters are 1\./],
      ['cluster remove-voter 1', 1, /it is the only voter/],
      ['cluster remove-voter 1 --force', 1, /Cannot remove voter .*VOTER_NOT_FOUND/],
    ];
    for (const [line, status, words] of refused) {
      const outcome = await stage.run(line);
      assert.equal(outcome.status, status, line);
      assert.match(outcome.error, words, line);
    }
  });
});

suite('remove-voter with a static quorum', () => {
  test('fails before any request', async () => {
    const [port] = await freePorts(1);
    const settings = {
      'controller.quorum.voters': `1@127.0.0.1:${port}`,
      listeners: `PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:${port}`,
    };
    const broker = await startBroker({ settings });
    try {
      const at = `--bootstrap-server ${broker.bootstrapServers}`;
      for (const line of ['cluster remove-voter 1', 'cluster add-voter 2 --at h:1']) {
        const { status, error } = await run(`${line} ${at}`);
        assert.equal(status, 1);
        assert.match(error, /kraft\.version is 0\nUpgrade it first: /);
      }
    } finally {
      await broker.stop();
    }
  });
});

suite('cluster status', () => {
  test('reports a healthy cluster', async () => {
    await stage.run('topics create state --partitions 2');
    const { status, out } = await stage.run('cluster status');
    assert.equal(status, 0);
    assert.match(out, /: all is well\nbrokers: 1 of 1 running\nquorum: leader 1, 1 voters/);
    const shown = JSON.parse((await stage.run('cluster status --json')).out) as {
      isWell: boolean;
      partitions: { count: number; withoutLeader: unknown[] };
    };
    assert.equal(shown.isWell, true);
    assert.equal(shown.partitions.count, 2);
    assert.deepEqual(shown.partitions.withoutLeader, []);
  });
});

suite('reassign', () => {
  test('prints and reads plans, and lists and cancels reassignments', async () => {
    await stage.run('topics create moved --partitions 2');
    const dry = await stage.run('reassign moved --brokers 1 --dry-run');
    assert.deepEqual(JSON.parse(dry.out), { version: 1, partitions: [] });
    const folder = mkdtempSync(join(tmpdir(), 'odradek-cli-'));
    const plan = join(folder, 'plan.json');
    const partitions = [{ topic: 'moved', partition: 1, replicas: [1] }];
    writeFileSync(plan, JSON.stringify({ version: 1, partitions }));
    const done = await stage.run(`reassign --plan ${plan}`);
    assert.deepEqual([done.status, done.error], [0, 'all partitions are there already\n']);
    rmSync(folder, { recursive: true });
    assert.equal((await stage.run('reassign --list')).out, '');
    assert.equal((await stage.run('reassign --cancel')).error, '0 taken back\n');
  });

  test('explains invalid options', async () => {
    const wrong: [line: string, status: number, words: RegExp][] = [
      ['reassign moved', 2, /give one of --brokers, --replicas, --plan, --list and --cancel/],
      ['reassign --brokers 1', 2, /no topic given/],
      ['reassign moved --brokers 1,1', 2, /different broker ids/],
      ['reassign moved --replicas 1', 2, /--replicas requires one topic and --partition/],
      ['reassign moved --partition 7 --replicas 1', 1, /partition moved-7/],
      ['reassign moved --partition 0 --replicas 1,2', 1, /INVALID_REPLICA_ASSIGNMENT/],
      ['reassign --plan /does/not/exist', 1, /ENOENT/],
    ];
    for (const [line, status, words] of wrong) {
      const outcome = await stage.run(line);
      assert.equal(outcome.status, status, `${line}: ${outcome.error}`);
      assert.match(outcome.error, words, line);
    }
  });
});
