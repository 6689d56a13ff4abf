import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import type { KeyLog } from '../base/options.ts';
import { type GatewayClient, Stage } from '../testing/stage.ts';
import { KEY_TOPIC } from './key-topic.ts';

const seed = Number(process.env['ODRADEK_SEED'] ?? 1);
const REQUESTS = 60;
const under = (key: string) => ({ 'idempotency-key': key });

/** A gateway that dies between writing the records and noting that. */
function withoutOutcomes(log: KeyLog): KeyLog {
  return {
    append: (line) =>
      line.includes('"written"') ? Promise.reject(new Error('killed')) : log.append(line),
    read: (from) => log.read(from),
    close: () => log.close(),
  };
}

test('a key belongs to a user, who needs only Write on the topic', async () => {
  await using stage = await Stage.start({ users: ['ann', 'bob', 'eve'] });
  await stage.admin.createTopics([{ name: 'a', partitions: 1 }]);
  const allowed = {
    host: '*',
    permission: 'allow',
    resourceType: 'topic',
    patternType: 'literal',
  } as const;
  await stage.admin.createAcls([
    { ...allowed, principal: 'User:ann', operation: 'write', resourceName: 'a' },
    { ...allowed, principal: 'User:bob', operation: 'all', resourceName: '*' },
    { ...allowed, principal: 'User:eve', operation: 'describe', resourceName: 'a' },
  ]);
  const [one, two] = [await stage.gateway(), await stage.gateway()];
  const post = async (gateway: GatewayClient, user: string, key: string, body = 'x') => {
    const { json } = await gateway.ask('POST /topics/a/record', {
      body,
      user,
      headers: under(key),
    });
    return json.error_code ?? json.offsets[0].offset;
  };
  assert.equal(await post(one, 'eve', 'k'), 40301);
  await one.succeed('POST /topics/a/record', { body: 'x', user: 'ann' });
  assert.deepEqual(await stage.admin.listTopics().then((all) => all.map(({ name }) => name)), [
    'a',
  ]);
  assert.equal(await post(one, 'ann', 'k'), 1);
  assert.equal(await post(two, 'ann', '"k"'), 1);
  assert.equal(await post(two, 'bob', 'k'), 2);
  assert.equal(await post(two, 'ann', 'k', 'y'), 42209);
  assert.equal(await post(two, 'ann', 'k'.repeat(256)), 40002);
  assert.match(
    await one.fail(`POST /topics/${KEY_TOPIC}/record`, { body: 'x', user: 'bob' }),
    /^40301/,
  );
  assert.equal((await stage.read('a')).length, 3);
});

test('a repeat gets the first offsets from the brokers, or says that it cannot tell', async () => {
  await using stage = await Stage.start();
  await stage.admin.createTopics([{ name: 'a', partitions: 2 }]);
  const dying = await stage.gateway({}, withoutOutcomes(stage.keyLog()));
  const other = await stage.gateway();
  const { clusterId } = await stage.admin.describeCluster();
  const v3 = `POST /v3/clusters/${clusterId}/topics/a/records`;
  const value = (data: number) => ({ value: { type: 'JSON', data } });
  const requests = [
    ['POST /topics/a', { records: [1, 2, 3].map((key) => ({ key, value: key })) }],
    [v3, JSON.stringify(value(4)) + JSON.stringify(value(5))],
    [`${v3}:batch`, { entries: [{ id: 'x', ...value(6) }] }],
  ] as const;
  for (const [line, body] of requests) {
    const ask = async (at: GatewayClient) =>
      (await at.ask(line, { body, headers: under(line) })).text;
    const first = await ask(dying);
    assert.match(first, /"offset":\d/);
    assert.deepEqual([await ask(other), await ask(other)], [first, first]);
  }
  const old = { body: { records: [{ value: 7, timestamp: 1e12 }] }, headers: under('old') };
  await dying.succeed('POST /topics/a', old);
  assert.match(await other.fail('POST /topics/a', old), /^40904.*too old/);
  const values = (await stage.read('a')).map((each) => each.at(-1));
  assert.equal(values.sort().join(''), '1234567');
});

test(`each record is stored once, through repeats at two gateways that are killed (seed ${seed})`, async () => {
  await using stage = await Stage.start();
  await stage.admin.createTopics([{ name: 'a', partitions: 3 }]);
  const draws = await fc.sample(fc.noBias(fc.nat(999)), { seed, numRuns: 10_000 });
  let drawCount = 0;
  const draw = (bound: number): number => (draws[drawCount++ % draws.length] ?? 0) % bound;
  let killCount = 0;
  /** From its death on, a gateway's callers get no response, and it reaches the log no more. */
  const start = async (place: number): Promise<GatewayClient & { gone: AbortSignal }> => {
    const log = stage.keyLog();
    const life = new AbortController();
    const mayDie = (): void => {
      if (!life.signal.aborted && killCount < 12 && draw(30) === 0) {
        killCount++;
        life.abort();
        void started.close();
        gateways[place] = start(place);
      }
      life.signal.throwIfAborted();
    };
    const step = async <Result>(task: () => Promise<Result>): Promise<Result> => {
      mayDie();
      const result = await task();
      mayDie();
      return result;
    };
    const started = await stage.gateway(
      {},
      {
        append: (line) => step(() => log.append(line)),
        read: (from) => step(() => log.read(from)),
        close: () => log.close(),
      },
    );
    return Object.assign(started, { gone: life.signal });
  };
  const gateways = [start(0), start(1)];
  const told = new Map<string, string>();
  const deliver = async (name: string, records: readonly { value: string }[]): Promise<void> => {
    for (let count = 0; count < 100; count++) {
      const gateway = await gateways[draw(2)]!;
      const asking = { body: { records }, headers: under(name), signal: gateway.gone };
      const answer = await gateway.ask('POST /topics/a', asking).catch(() => undefined);
      if (answer === undefined || answer.status === 503) continue;
      assert.equal(answer.status, 200, answer.text);
      for (const [index, { value }] of records.entries()) {
        const { partition, offset }: Record<string, number> = answer.json.offsets[index];
        assert.equal(told.get(value) ?? `${partition}@${offset}`, `${partition}@${offset}`);
        told.set(value, `${partition}@${offset}`);
      }
      return;
    }
    assert.fail(`${name} was never written`);
  };
  const device = async (number: number): Promise<void> => {
    for (let index = number; index < REQUESTS; index += 4) {
      const records = Array.from({ length: 1 + draw(4) }, (_, at) => ({
        key: draw(2) === 0 ? null : `k${draw(9)}`,
        value: `${index}.${at}`,
      }));
      await Promise.all(Array.from({ length: 1 + draw(3) }, () => deliver(`r${index}`, records)));
      if (draw(2) === 0) await deliver(`r${index}`, records);
    }
  };
  await Promise.all([0, 1, 2, 3].map(device));
  await Promise.all(gateways.map(async (each) => (await each).close()));
  const stored = await Array.fromAsync(
    stage.client.replay({ topics: ['a'], isolation: 'read_uncommitted' }),
    ({ partition, offset, value }) => [JSON.parse(`${value}`), `${partition}@${offset}`],
  );
  assert.deepEqual(stored.sort(), [...told].sort());
  assert.ok(killCount > 2, `only ${killCount} kills`);
});
