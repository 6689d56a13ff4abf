import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after, before, suite } from 'node:test';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { run, Stage } from '../testing/stage.ts';

let stage: Stage;
let folder: string;
before(async () => {
  stage = await Stage.start();
  folder = mkdtempSync(join(tmpdir(), 'odradek-tools-'));
});
after(async () => {
  await stage[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

const led = (partition: number): object => ({ topic: 'led', partition });
const tool = (line: string, input?: string): ReturnType<typeof run> =>
  stage.run(`kafka ${line}`, input === undefined ? {} : { input });

suite('Kafka’s tools', () => {
  test('require arguments, and print help', async () => {
    for (const name of ['topics', 'configs', 'consumer-groups', 'get-offsets']) {
      const { status, error } = await run(`kafka ${name} --help`);
      assert.equal(status, 0);
      assert.match(error, /--bootstrap-server <HOST:PORT>/, name);
    }
    const { status, error } = await run('kafka topics --list');
    assert.equal(status, 1);
    assert.match(error, /Missing required argument "\[bootstrap-server\]"/);
    assert.equal((await run('kafka nothing')).status, 2);
  });

  test('kafka-topics has the output and errors of Kafka’s', async () => {
    assert.equal(
      (await tool('topics --create --topic one --partitions 2')).out,
      'Created topic one.\n',
    );
    const again = await tool('topics --create --topic one');
    assert.equal(again.status, 1);
    assert.match(
      again.out,
      /^Error while executing topic command : Topic 'one' already exists\.$/m,
    );
    assert.equal((await tool('topics --create --topic one --if-not-exists')).status, 0);
    assert.match((await tool('topics --create --topic a.b')).out, /^WARNING: Due to limitations/);
    const { out } = await tool('topics --describe --topic one');
    assert.match(
      out,
      /^Topic: one\tTopicId: \S{22}\tPartitionCount: 2\tReplicationFactor: 1\tConfigs: /,
    );
    assert.match(
      out,
      /^\tTopic: one\tPartition: 1\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \tLastKnownElr: $/m,
    );
    assert.equal((await tool('topics --list --exclude-internal')).out, 'a.b\none\n');
    const missing = await tool('topics --describe --topic nowhere');
    assert.match(missing.out, /Topic 'nowhere' does not exist as expected/);
    assert.equal(missing.status, 1);
    const two = await tool('topics --list --describe');
    assert.match(two.error, /^Command must include exactly one action/);
    assert.equal((await tool('topics --delete --topic a.b|nothing')).status, 0);
  });

  test('kafka-configs describes and alters configs', async () => {
    await tool('topics --create --topic set');
    const entity = '--entity-type topics --entity-name set';
    const changed = await tool(
      `configs --alter ${entity} --add-config cleanup.policy=[compact,delete]`,
    );
    assert.equal(changed.out, 'Completed updating config for topic set.\n');
    assert.match(
      (await tool(`configs --describe ${entity}`)).out,
      /^Dynamic configs for topic set are:\n {2}cleanup\.policy=compact,delete sensitive=false synonyms=\{DYNAMIC_TOPIC_CONFIG:cleanup\.policy=compact,delete, DEFAULT_CONFIG:log\.cleanup\.policy=delete\}$/m,
    );
    const none = await tool('configs --describe --entity-type topics --entity-name nowhere');
    assert.match(none.out, /doesn't exist and doesn't have dynamic config/);
    const byDefault = await tool(
      'configs --alter --entity-type brokers --entity-default --add-config log.retention.ms=5',
    );
    assert.equal(byDefault.out, 'Completed updating default config for brokers in the cluster.\n');
  });

  test('the console tools produce and consume records', async () => {
    await tool('topics --create --topic con');
    const keys = '--reader-property parse.key=true --reader-property key.separator=:';
    assert.equal((await tool(`console-producer --topic con ${keys}`, 'k:v\nl:w\n')).status, 0);
    const bad = await tool(`console-producer --topic con ${keys}`, 'x\n');
    assert.equal(bad.status, 1);
    assert.match(bad.error, /No key separator found on line number 1: 'x'/);
    const all = 'print.key print.offset print.partition print.headers'
      .split(' ')
      .map((name) => `--formatter-property ${name}=true`)
      .join(' ');
    const { out, error } = await tool(
      `console-consumer --topic con --from-beginning --max-messages 2 ${all}`,
    );
    assert.equal(
      out,
      'Partition:0\tOffset:0\tNO_HEADERS\tk\tv\nPartition:0\tOffset:1\tNO_HEADERS\tl\tw\n',
    );
    assert.match(error, /Processed a total of 2 messages/);
    const one = await tool(
      'console-consumer --topic con --partition 0 --offset 1 --max-messages 1',
    );
    assert.equal(one.out, 'w\n');
  });

  test('kafka-consumer-groups describes and resets groups', async () => {
    await tool('topics --create --topic queue');
    await tool('console-producer --topic queue', '1\n2\n3\n');
    await tool('console-consumer --topic queue --group team --from-beginning --max-messages 2');
    assert.match((await tool('consumer-groups --list')).out, /^team$/m);
    const described = await tool('consumer-groups --describe --group team');
    assert.match(described.error, /Consumer group 'team' has no active members\./);
    assert.match(described.out, /^team +queue +0 +2 +3 +1 +- +- +-$/m);
    const state = await tool('consumer-groups --describe --group team --state');
    assert.match(state.out, /^team +127\.0\.0\.1:\d+ {2}\(1\) +- +Empty +0$/m);
    const reset = '--reset-offsets --group team --topic queue';
    assert.match(
      (await tool(`consumer-groups ${reset} --to-earliest --execute`)).out,
      /^team +queue +0 +0$/m,
    );
    const plan = await tool(`consumer-groups ${reset} --to-offset 99 --export --dry-run`);
    assert.equal(plan.out.trim(), 'queue,0,3');
    assert.match(plan.error, /New offset \(99\) is higher than latest offset/);
    writeFileSync(join(folder, 'plan.csv'), 'queue,0,1\n');
    const byFile = await tool(
      `consumer-groups --reset-offsets --group team --from-file ${folder}/plan.csv --execute`,
    );
    assert.match(byFile.out, /^team +queue +0 +1$/m);
    const types = await tool('consumer-groups --list --state Empty --type classic');
    assert.match(types.out, /^team +Classic +Empty *$/m);
    assert.match(
      (await tool('consumer-groups --delete --group team')).out,
      /\('team'\) was successful/,
    );
    assert.match(
      (await tool('consumer-groups --delete --group team')).out,
      /GroupIdNotFoundException/,
    );
  });

  test('kafka-get-offsets and kafka-delete-records work', async () => {
    await tool('topics --create --topic cut --partitions 2');
    await tool('console-producer --topic cut', '1\n2\n3\n4\n5\n6\n7\n8\n');
    const { out } = await tool('get-offsets --topic cut --time -1');
    const offsets = [...out.matchAll(/^cut:\d:(\d)$/gm)].map((match) => Number(match[1]));
    assert.equal(
      offsets.reduce((sum, offset) => sum + offset, 0),
      8,
    );
    assert.equal(
      (await tool('get-offsets --topic-partitions cut:0 --time earliest')).out,
      'cut:0:0\n',
    );
    assert.match((await tool('get-offsets --topic nowhere')).error, /Could not match any/);
    const partition = offsets[0] === 8 ? 0 : 1;
    const plan = { version: 1, partitions: [{ topic: 'cut', partition, offset: 3 }] };
    writeFileSync(join(folder, 'cut.json'), JSON.stringify(plan));
    assert.equal(
      (await tool(`delete-records --offset-json-file ${folder}/cut.json`)).out,
      'Executing records delete operation\nRecords delete operation completed:\n' +
        `partition: cut-${partition}\tlow_watermark: 3\n`,
    );
  });

  test('the cluster tools describe the cluster', async () => {
    assert.match((await tool('cluster cluster-id')).out, /^Cluster ID: \S{22}$/m);
    assert.match(
      (await tool('cluster list-endpoints')).out,
      /^1 +127\.0\.0\.1 +\d+ +null +unfenced +broker/m,
    );
    assert.match(
      (await tool('broker-api-versions')).out,
      /^\tProduce\(0\): 0 to 13 \[usable: 13\],$/m,
    );
    assert.equal((await tool('cluster api-versions')).out, (await tool('broker-api-versions')).out);
    assert.match(
      (await tool('features describe')).out,
      /^Feature: metadata\.version .* 4\.4-IV2 /m,
    );
    assert.match((await tool('metadata-quorum describe --status')).out, /^LeaderId: +1$/m);
    assert.match((await tool('metadata-quorum describe --replication')).out, /\tLeader\t$/m);
    assert.match((await tool('log-dirs --describe')).out, /^\{"brokers":\[\{"broker":1,/m);
    assert.match((await tool('groups --list')).out, /^GROUP +TYPE +PROTOCOL/);
    const upgraded = await tool('features upgrade --release-version 4.4');
    assert.match(
      upgraded.out,
      /^kraft\.version was upgraded to 1\.\nmetadata\.version was upgraded to 33\.$/m,
    );
    const features = await run('kafka features version-mapping --release-version 4.3-IV0');
    assert.match(features.out, /^metadata\.version=30 \(4\.3-IV0\)$/m);
    assert.match((await run('kafka storage random-uuid')).out, /^\S{22}\n$/);
  });

  test('kafka-transactions lists transactions, and finds and aborts hanging ones', async () => {
    await tool('topics --create --topic tx');
    await using client = new Client({ bootstrapServers: stage.broker.bootstrapServers });
    const producer = client.producer({ transactionalId: 'payer' });
    await producer.initTransactions();
    producer.beginTransaction();
    await producer.send({ topic: 'tx', partition: 0, value: 'open' });
    const header = /^TransactionalId\tCoordinator\tProducerId *\tTransactionState\t/;
    const listed = (await tool('transactions list --transactional-id-pattern pay.*')).out;
    assert.match(listed, header);
    assert.match(listed, /^payer +\t1 +\t\d+ *\tOngoing +\t$/m);
    assert.match((await tool('transactions list --duration-filter 60000')).out, /State *\t\n$/);
    const described = (await tool('transactions describe --transactional-id payer')).out;
    assert.match(described, /^1 +\tpayer +\t\d+ *\t0 +\tOngoing +\t60000 .*\ttx-0 +\t$/m);
    const unknown = await tool('transactions describe --transactional-id nobody');
    assert.deepEqual([unknown.status, unknown.out], [1, '']);
    const producers = 'transactions describe-producers --topic tx --partition 0';
    assert.match((await tool(producers)).out, /^\d+ *\t0 +\t-1 +\t0 +\t\d+ *\t0 +\t$/m);
    // The coordinator knows this transaction, so it does not count as hanging.
    const hanging = 'transactions find-hanging --max-transaction-timeout 0';
    assert.doesNotMatch((await tool(`${hanging} --broker-id 1`)).out, /^tx/m);
    const where = '--topic tx --partition 0';
    const wrong = await tool(`transactions abort ${where} --start-offset 7`);
    assert.match(wrong.error, /Could not find any open transactions starting at offset 7/);
    assert.equal((await tool(`transactions abort ${where} --start-offset 0`)).status, 0);
    assert.match((await tool(producers)).out, /None +\t$/m);
    await tool('transactions forceTerminateTransaction --transactionalId payer');
    await assert.rejects(producer.commitTransaction(), /PRODUCER_FENCED|CONCURRENT/);
    assert.equal((await tool('transactions find-hanging')).status, 1);
    assert.equal((await tool('transactions unheard-of')).status, 1);
  });

  test('kafka-leader-election prints the result for each partition', async () => {
    await tool('topics --create --topic led --partitions 2');
    const preferred = 'leader-election --election-type preferred';
    assert.equal(
      (await tool(`${preferred} --topic led --partition 0`)).out,
      'Valid replica already elected for partitions led-0\n',
    );
    assert.deepEqual(await tool(`${preferred} --all-topic-partitions`), {
      status: 0,
      out: '',
      error: '',
    });
    const partitions = [
      { topic: 'led', partition: 1 },
      { topic: 'nowhere', partition: 0 },
    ];
    writeFileSync(join(folder, 'elect.json'), JSON.stringify({ partitions }));
    const some = await tool(`${preferred} --path-to-json-file ${folder}/elect.json`);
    assert.equal(some.status, 1);
    assert.equal(
      some.out,
      'Valid replica already elected for partitions led-1\n' +
        'Error completing leader election (PREFERRED) for partition: nowhere-0: ' +
        'org.apache.kafka.common.errors.UnknownTopicOrPartitionException: ' +
        'No such topic as nowhere\n',
    );
    assert.equal(some.error, '1 replica(s) could not be elected\n');
    writeFileSync(join(folder, 'twice.json'), JSON.stringify({ partitions: [0, 0].map(led) }));
    assert.match(
      (await tool(`${preferred} --path-to-json-file ${folder}/twice.json`)).error,
      /contains duplicate partitions: \[led-0\]/,
    );
    for (const [line, message] of [
      ['--topic led --partition 0', 'Missing required option(s): election-type'],
      ['--election-type preferred --topic led', 'Missing required option(s): partition'],
      ['--election-type preferred', 'One and only one of the following options is required'],
      ['--election-type any', "Cannot parse argument 'any' of option election-type"],
    ] as const) {
      const { status, error } = await tool(`leader-election ${line}`);
      assert.equal(status, 1);
      assert.ok(error.startsWith(message), error);
    }
  });

  test('kafka-client-metrics manages subscriptions', async () => {
    const alter = 'client-metrics --alter --name slow';
    assert.equal(
      (await tool(`${alter} --metrics org.apache.kafka.,x --interval 60000`)).out,
      'Altered client metrics config for slow.\n',
    );
    await tool(`${alter} --match client_id=a.*,client_source_port=1`);
    const { out } = await tool('client-metrics --describe');
    assert.deepEqual(out.trim().split('\n').toSorted(), [
      '  interval.ms=60000',
      '  match=client_id=a.*,client_source_port=1',
      '  metrics=org.apache.kafka.,x',
      'Client metrics configs for slow are:',
    ]);
    // An empty value deletes a config.
    await stage.run(`kafka ${alter}`, { words: ['--metrics', ''] });
    assert.doesNotMatch((await tool('client-metrics --describe --name slow')).out, /kafka/);
    assert.match((await tool(`${alter} --match such=1`)).out, /^Error while executing client/);
    assert.equal((await tool(`${alter} --interval soon`)).status, 1);
    assert.equal((await tool('client-metrics --list')).out, 'slow\n');
    await tool('client-metrics --delete --name slow');
    assert.equal((await tool('client-metrics --list')).out, '\n');
    assert.match((await tool('client-metrics --describe --name slow')).out, /slow doesn't exist/);
    assert.match(
      (await tool('client-metrics --alter --generate-name --interval 100')).out,
      /^Altered client metrics config for [\w-]{22}\.$/m,
    );
    const wrong = await tool('client-metrics --list --name slow');
    assert.match(wrong.error, /^Option "\[list\]" can't be used with option "\[name\]"/);
  });

  test('the performance tools measure throughput', async () => {
    await tool('topics --create --topic load');
    const size = '--num-records 1000 --record-size 20 --throughput -1';
    assert.match(
      (await tool(`producer-perf-test --topic load ${size}`)).out,
      /^1000 records sent, [\d.]+ records\/sec \([\d.]+ MB\/sec\), .* ms 99\.9th\.$/m,
    );
    assert.match(
      (await tool('consumer-perf-test --topic load --num-records 1000')).out,
      /, 1000, /,
    );
    const latency = '--num-records 10 --record-size 20 --producer-acks all';
    assert.match(
      (await tool(`e2e-latency --topic probe ${latency}`)).out,
      /^Avg latency: [\d.]+ ms$/m,
    );
  });

  test('kafka-producer-perf-test writes keys in turn, or randomly from a seed', async () => {
    const load = '--num-records 40 --record-size 9 --throughput -1';
    const keys = async (topic: string, how: string): Promise<string> => {
      await tool(`topics --create --topic ${topic} --partitions 1`);
      await tool(`producer-perf-test --topic ${topic} ${load} --record-key-range 4 ${how}`);
      const shown = '--formatter-property print.key=true --formatter-property print.value=false';
      const read = `console-consumer --topic ${topic} --from-beginning --max-messages 40`;
      return (await tool(`${read} ${shown}`)).out.replaceAll('\n', '');
    };
    assert.equal(await keys('in-turn', '--key-distribution range'), '0123'.repeat(10));
    const random = await keys('seeded', '--key-distribution random --random-seed -7');
    assert.deepEqual([...new Set(random)].sort(), ['0', '1', '2', '3']);
    assert.equal(await keys('again', '--key-distribution random --random-seed -7'), random);
    assert.notEqual(await keys('unseeded', '--key-distribution random'), random);
    for (const [line, words] of [
      ['--record-key-range 4', /^--key-distribution must be/],
      ['--key-distribution range', /^--record-key-range is required/],
      ['--key-distribution range --record-key-range 0', /greater than zero/],
      ['--key-distribution zipf --record-key-range 4', /must be one of none, range, random/],
    ] as const)
      assert.match((await tool(`producer-perf-test --topic t ${load} ${line}`)).error, words);
  });

  test('the performance tools support transactions', async () => {
    await tool('topics --create --topic transacted');
    const load = 'producer-perf-test --topic transacted --num-records 20 --record-size 9';
    const slow = `${load} --throughput 100 --transactional-id t1 --transaction-duration-ms 50`;
    assert.match((await tool(slow)).out, /^20 records sent/m);
    // Each transaction ends with a marker, which has an offset.
    await eventually(async () => {
      const [, , end = ''] = (await tool('get-offsets --topic transacted')).out.split(':');
      assert.ok(Number(end) >= 22, end);
    });
    const read = 'console-consumer --topic transacted --from-beginning --max-messages 20';
    assert.match(
      (await tool(`${read} --isolation-level read_committed`)).error,
      /total of 20 messages/,
    );
    const wrong = await tool(`${load} --throughput -1 --transaction-duration-ms 0`);
    assert.match(wrong.error, /--transaction-duration-ms should be greater than zero/);
  });
});
