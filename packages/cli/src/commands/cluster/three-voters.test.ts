/** Administers three nodes in this process. Each test leaves them as it found them. */
import assert from 'node:assert/strict';
import test, { after, before, suite } from 'node:test';
import { type Admin, BrokerError, Client } from '@odradek/client';
import { errorCode } from '@odradek/wire';
import { eventually } from '@odradek/world/testing';
import { run } from '../../testing/stage.ts';
import { ThreeNodes } from '../../testing/three-nodes.ts';

suite('a quorum of three', () => {
  let nodes: ThreeNodes;
  before(async () => {
    nodes = await ThreeNodes.start();
  });
  after(() => nodes[Symbol.asyncDispose]());

  const members = async (): Promise<{ leader: number; followers: number[] }> => {
    await using client = new Client({ bootstrapServers: nodes.bootstrapServers });
    const { leaderId, voters } = await client.admin().describeQuorum();
    const followers = voters.map(({ id }) => id).filter((id) => id !== leaderId);
    return { leader: leaderId, followers };
  };
  const succeeds = async (line: string): Promise<void> => {
    const { status, error } = await nodes.run(line);
    assert.equal(status, 0, error);
  };
  const add = (id: number) =>
    succeeds(`cluster add-voter ${id} --at ${nodes.controllerAddress(id)}`);

  test('remove-voter refuses when a voter that stays has just died', async () => {
    const [dead = -1, other = -1] = (await members()).followers;
    await nodes.stopNode(dead);
    const { status, error } = await nodes.run(`cluster remove-voter ${other}`);
    assert.equal(status, 1);
    assert.match(error, new RegExp(`node ${other} there is no majority: no recent .* ${dead}\n`));
    assert.equal((await members()).followers.length, 2);
    await nodes.startNode(dead);
    await nodes.untilWell();
  });

  test('can-stop allows one node at a time, and none that a partition needs', async () => {
    const [dead = -1, other = -1] = (await members()).followers;
    const canStop = (id: number) => nodes.run(`cluster can-stop --broker ${id}`);
    await succeeds(`cluster can-stop --broker ${dead}`);
    await nodes.stopNode(dead);
    const refused = await canStop(other);
    assert.equal(refused.status, 1);
    assert.match(refused.out, new RegExp(`left for the quorum; .* catch up: ${dead}\\.`));
    await nodes.startNode(dead);
    await nodes.untilWell();
    await succeeds('topics create single --partitions 3 --replication-factor 1');
    await eventually(async () =>
      assert.match((await canStop(other)).out, /cannot stop[^]*while it is down: single-\d\./),
    );
    await succeeds('topics delete single');
    assert.match((await canStop(9)).error, /node 9 does not exist/);
  });

  test('drain advises no replication factor while a broker that stays is down', async () => {
    await succeeds('topics create wide --replication-factor 3');
    const [dead = -1, other = -1] = (await members()).followers;
    const advice = async () => (await nodes.run(`cluster drain --broker ${other} --dry-run`)).error;
    await nodes.stopNode(dead);
    await eventually(async () =>
      assert.match(await advice(), new RegExp(`stopped or drained: ${dead}\\. Start them`)),
    );
    await nodes.startNode(dead);
    await nodes.untilWell();
    await eventually(async () =>
      assert.match(await advice(), /wide --replication-factor 2 --bootstrap-server /),
    );
    await succeeds('topics delete wide');
  });

  test('topics alter waits for a broker that lacks the change before it', async (t) => {
    await succeeds('topics create orders --replication-factor 3 --config min.insync.replicas=3');
    await using client = new Client({ bootstrapServers: nodes.bootstrapServers });
    const admin = client.admin();
    const old = await eventually(() =>
      admin.describeConfigs([{ type: 'topic', name: 'orders' }], { keys: ['min.insync.replicas'] }),
    );
    await succeeds('configs alter topic orders --set min.insync.replicas=1');
    const prototype = Object.getPrototypeOf(admin) as Admin;
    t.mock.method(prototype, 'describeConfigs', async () => old);
    t.mock.method(prototype, 'waitForMetadata', () => {
      // The broker catches up during this wait.
      t.mock.restoreAll();
      return admin.waitForMetadata();
    });
    await succeeds('topics alter orders --replication-factor 1');
    await succeeds('topics delete orders');
  });

  test('one leader after the other is removed', async () => {
    const removed: number[] = [];
    while (removed.length < 2) {
      const { leader } = await eventually(async () => {
        const now = await members();
        assert.ok(!removed.includes(now.leader));
        return now;
      });
      await succeeds(`cluster remove-voter ${leader}`);
      removed.push(leader);
    }
    const left = [1, 2, 3].find((id) => !removed.includes(id));
    const { error } = await nodes.run(
      `cluster add-voter ${removed[0]} --at ${nodes.controllerAddress(left!)}`,
    );
    assert.match(error, new RegExp(`is the address of voter ${left}\n`));
    for (const id of removed) await add(id);
    await nodes.untilWell();
  });

  test('a controller is unregistered when it is out of the quorum and down', async () => {
    const out = async (line: string): Promise<string> => {
      const outcome = await nodes.run(line);
      return outcome.out + outcome.error;
    };
    const { leader, followers } = await members();
    const [id = -1] = followers;
    const at = `--bootstrap-controller ${nodes.controllerAddress(leader)}`;
    const isListed = async (): Promise<boolean> =>
      new RegExp(`^${id} `, 'm').test((await run(`kafka cluster list-endpoints ${at}`)).out);
    const addAgain = async (): Promise<string> => {
      await nodes.startNode(id);
      await eventually(async () => assert.ok(await isListed()));
      const line = `kafka metadata-quorum --command-config ${nodes.fileOf(id)} add-controller`;
      const added = new RegExp(
        `^Added controller ${id} with directory id (\\S+) and endpoints: CON`,
      );
      const said = await eventually(async () => added.exec(await out(line)) ?? assert.fail());
      await nodes.untilWell();
      return said[1] ?? '';
    };

    assert.equal(await out(`cluster remove-voter ${id}`), `node ${id} is no longer a voter\n`);
    assert.ok(await isListed());
    await nodes.stopNode(id);
    const both = `broker ${id} is unregistered\ncontroller ${id} is unregistered\n`;
    await eventually(async () => assert.equal(await out(`cluster unregister ${id}`), both));
    assert.ok(!(await isListed()));
    const directory = await addAgain();

    await nodes.stopNode(id);
    const remove = `kafka metadata-quorum remove-controller -i ${id} -d ${directory} --unregister`;
    assert.match(await out(`${remove} --dry-run`), /^DRY RUN of removing .*\nDRY RUN of unreg/);
    assert.match(await out(remove), /^Removed KRaft controller .*\nUnregistered KRaft controller/);
    assert.ok(!(await isListed()));
    assert.match(await out(remove), /^Failed to remove KRaft voter .* unregister-controller --id/);
    assert.match(await out(`kafka cluster unregister-controller --id ${id}`), /not currently reg/);
    await addAgain();

    await nodes.stopNode(id);
    assert.match(await out(`cluster remove-voter ${id}`), /is unregistered, because it is down\n$/);
    assert.ok(!(await isListed()));
    await addAgain();
  });

  test('a change succeeds after a refusal for now, and after a lost response', async (t) => {
    await using client = new Client({ bootstrapServers: nodes.bootstrapServers });
    const admin = client.admin();
    for (const name of ['addVoter', 'removeVoter'] as const) {
      const send = admin[name].bind(admin);
      let attempts = 0;
      t.mock.method(
        Object.getPrototypeOf(admin),
        name,
        async (voter: Parameters<typeof admin.addVoter>[0]) => {
          if (++attempts === 1) throw new BrokerError(errorCode.REQUEST_TIMED_OUT, name);
          // As a broker that repeats a forwarded request when its connection closes.
          await send(voter);
          await send(voter);
        },
      );
    }
    const [id = -1] = (await members()).followers;
    await succeeds(`cluster remove-voter ${id}`);
    assert.equal((await members()).followers.length, 1);
    await add(id);
    await nodes.untilWell();
  });

  test('a disk formatted with --standalone is refused, and a new one counts once it votes', async () => {
    const [id = -1] = (await members()).followers;
    await nodes.stopNode(id);
    await nodes.format(id, '--standalone');
    await assert.rejects(nodes.startNode(id), /leads another quorum.* formatted with --standalone/);

    // It removes its old voter, and is not added while the leader cannot reach it.
    await nodes.format(id, '--no-initial-controllers');
    const joins = { 'controller.quorum.auto.join.enable': 'true' };
    const advertised = 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:';
    await nodes.startNode(id, {
      ...joins,
      'advertised.listeners': advertised + String(nodes.unusedPort),
    });
    const awaited = new RegExp(`controller ${id} has .*auto.join.enable=true, but is not a voter`);
    await eventually(async () => {
      const { status, out } = await nodes.run('cluster status');
      assert.match(out, /brokers: 3 of 3 running\n.* 2 voters/);
      assert.match(out, awaited);
      assert.equal(status, 1);
    });
    assert.match((await nodes.run('doctor --watch 0')).out, awaited);
    await nodes.stopNode(id);
    await nodes.startNode(id, joins);
    await nodes.untilWell();
  });
});
