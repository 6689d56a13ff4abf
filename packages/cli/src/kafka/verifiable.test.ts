/** The producer and consumer that Kafka's system tests run. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after, before, suite } from 'node:test';
import { Client, type Consumer } from '@odradek/client';
import { type Outcome, type RunOptions, run, Stage } from '../testing/stage.ts';

let stage: Stage;
let folder: string;

before(async () => {
  stage = await Stage.start();
  folder = mkdtempSync(join(tmpdir(), 'odradek-verifiable-'));
  await stage.run('kafka topics --create --topic t --partitions 2');
});
after(async () => {
  await stage[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

type Event = Readonly<Record<string, unknown>>;

/** The printed events, without timestamps. */
function events({ out }: Outcome): readonly Event[] {
  return out
    .trim()
    .split('\n')
    .map((line) => {
      const { timestamp, ...event } = JSON.parse(line) as Event;
      assert.ok(Number(timestamp) > 1.6e12, line);
      return event;
    });
}

const names = (outcome: Outcome): readonly unknown[] => events(outcome).map(({ name }) => name);
const produce = (line: string, options?: RunOptions): Promise<Outcome> =>
  stage.run(`kafka verifiable-producer ${line}`, options);
const consume = (line: string, options?: RunOptions): Promise<Outcome> =>
  stage.run(`kafka verifiable-consumer ${line}`, options);

suite('kafka-verifiable-producer', () => {
  test('prints the offset of each record', async () => {
    const outcome = await produce('--topic t --max-messages 3 --value-prefix 7 --repeating-keys 2');
    assert.equal(outcome.status, 0);
    assert.match(
      outcome.out,
      /^\{"timestamp":\d+,"name":"producer_send_success","key":"0","value":"7\.0","offset":\d,"topic":"t","partition":\d\}$/m,
    );
    const [first, ...others] = events(outcome);
    assert.deepEqual(first, { name: 'startup_complete' });
    const sent = others.filter(({ name }) => name === 'producer_send_success');
    assert.deepEqual(sent.map(({ key, value }) => `${key} ${value}`).toSorted(), [
      '0 7.0',
      '0 7.2',
      '1 7.1',
    ]);
    const [end, totals] = others.slice(-2);
    assert.deepEqual(end, { name: 'shutdown_complete' });
    assert.ok(Number(totals?.['avg_throughput']) > 0);
    assert.deepEqual(
      { ...totals, avg_throughput: 0 },
      { name: 'tool_data', sent: 3, acked: 3, target_throughput: -1, avg_throughput: 0 },
    );
  });

  test('prints errors, without retries', async () => {
    const outcome = await produce('--topic a/b --max-messages 1');
    assert.equal(outcome.status, 0);
    const [, failure] = events(outcome);
    assert.equal(failure?.['name'], 'producer_send_error');
    assert.equal(
      failure?.['exception'],
      'class org.apache.kafka.common.errors.InvalidTopicException',
    );
  });

  test('runs until it is stopped, at the given rate', async () => {
    const startMs = performance.now();
    const outcome = await produce('--topic t --throughput 50 --acks 0 --message-create-time 1000', {
      until: /"value":"9"/,
    });
    assert.ok(performance.now() - startMs >= 180, 'ten records at 50 a second');
    assert.equal(outcome.status, 130);
    assert.deepEqual(names(outcome).slice(-2), ['shutdown_complete', 'tool_data']);
    assert.equal(events(outcome)[1]?.['offset'], -1, 'nobody was asked');
  });

  test('explains invalid options', async () => {
    const help = await run('kafka verifiable-producer');
    assert.match(help.error, /--repeating-keys/);
    assert.match((await produce('--topic t --acks 2')).error, /^argument --acks: invalid choice/);
    writeFileSync(join(folder, 'p'), 'acks=many\n');
    const wrong = await produce(`--topic t --command-config ${folder}/p`);
    assert.match(wrong.error, /^Invalid value many for configuration acks/);
    assert.equal((await produce('--max-messages 1')).status, 1);
  });
});

suite('kafka-verifiable-consumer', () => {
  before(async () => {
    await stage.run('kafka topics --create --topic read');
    await produce('--topic read --max-messages 5');
  });

  test('prints assignments, records and commits', async () => {
    const outcome = await consume('--topic read --group-id g --max-messages 3 --verbose');
    assert.equal(outcome.status, 0);
    const partitions = [{ topic: 'read', partition: 0 }];
    const record = { name: 'record_data', key: null, topic: 'read', partition: 0 };
    assert.deepEqual(events(outcome), [
      { name: 'startup_complete' },
      { name: 'partitions_assigned', partitions },
      ...[0, 1, 2].map((offset) => ({ ...record, value: `${offset}`, offset })),
      {
        name: 'records_consumed',
        count: 5,
        partitions: [{ topic: 'read', partition: 0, count: 3, minOffset: 0, maxOffset: 2 }],
      },
      {
        name: 'offsets_committed',
        offsets: [{ topic: 'read', partition: 0, offset: 3 }],
        success: true,
      },
      { name: 'partitions_revoked', partitions },
      { name: 'shutdown_complete' },
      { name: 'shutdown_requested' },
    ]);
    const rest = await consume('--topic read --group-id g', { until: /offsets_committed/ });
    assert.equal(rest.status, 130);
    assert.match(rest.out, /"count":2,"minOffset":3,"maxOffset":4/);
    assert.deepEqual(names(rest).slice(-3), [
      'shutdown_requested',
      'partitions_revoked',
      'shutdown_complete',
    ]);
  });

  test('supports both group protocols', async () => {
    const group = '--topic read --group-id newer --group-protocol consumer';
    const assignor = '--group-remote-assignor range --enable-autocommit';
    const outcome = await consume(`${group} ${assignor} --max-messages 5`);
    assert.ok(!names(outcome).includes('offsets_committed'));
    const described = await stage.run('kafka consumer-groups --describe --group newer');
    assert.match(described.out, /^newer +read +0 +5 +5 +0 /m);
    const session = await consume(`${group} --session-timeout 6000`);
    assert.match(session.error, /^session.timeout.ms cannot be set when group.protocol=CONSUMER/);
    assert.equal((await consume('--topic read --group-id x --group-protocol old')).status, 1);
  });

  test('ends after --close-timeout if the group does not answer', async (t) => {
    await using client = new Client({ bootstrapServers: stage.broker.bootstrapServers });
    const prototype = Object.getPrototypeOf(client.consumer()) as Consumer;
    // The first call gets no answer.
    t.mock.method(
      prototype,
      'close',
      async ({ signal }: { signal: AbortSignal }) => {
        await once(signal, 'abort');
        signal.throwIfAborted();
      },
      { times: 1 },
    );
    const outcome = await consume('--topic read --group-id c --max-messages 1 --close-timeout 20');
    assert.equal(outcome.status, 0, outcome.error);
    assert.ok(names(outcome).includes('shutdown_complete'));
  });

  test('stops cleanly without a start offset', async () => {
    const outcome = await consume('--topic read --group-id none --reset-policy none');
    assert.equal(outcome.status, 0);
    assert.match(outcome.error, /^ERROR Error during processing, terminating consumer process: /);
    assert.ok(names(outcome).includes('shutdown_complete'));
  });
});
