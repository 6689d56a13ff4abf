/** `odradek apply` with a node that has a registry, and a Connect worker. */
import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { standaloneWith } from '@odradek/broker';
import { Client } from '@odradek/client';
import { RegistryClient } from '@odradek/client/schema-registry';
import { startWorker } from '@odradek/connect/worker';
import { NodeWithServices } from '@odradek/server';
import { workerOptions } from '@odradek/server/standalone/worker';
import { type Outcome, run } from '../testing/stage.ts';

const folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-apply-'));
const node = await NodeWithServices.start({
  settings: standaloneWith(new Map([['schema.registry.listener', 'http://127.0.0.1:0']]), {
    port: 0,
    controllerPort: 0,
    dataDirectory: '/data',
  }),
  inMemory: true,
  report: { level: 'error' },
});
const { bootstrapServers } = node;
const worker = await startWorker({
  ...workerOptions,
  properties: { 'bootstrap.servers': bootstrapServers, listeners: 'http://127.0.0.1:0' },
});
const registryUrl = node.urls.get('schema.registry.listener')!;
const registry = new RegistryClient({ url: registryUrl });
const client = new Client({ bootstrapServers });
const admin = client.admin();
process.chdir(folder.path);
after(async () => {
  await client[Symbol.asyncDispose]();
  await worker.stop();
  await node[Symbol.asyncDispose]();
  folder.remove();
});

function apply(yaml: string, ...words: string[]): Promise<Outcome> {
  writeFileSync('r.yaml', yaml);
  const where = `--bootstrap-server ${bootstrapServers} --registry ${registryUrl} --url ${worker.url}`;
  return run(`apply r.yaml ${where}`, { words });
}

async function applied(yaml: string, ...words: string[]): Promise<string> {
  const { status, out, error } = await apply(yaml, ...words);
  assert.equal(status, 0, error);
  return out;
}

async function refused(yaml: string, ...words: string[]): Promise<string> {
  const { status, error } = await apply(yaml, ...words);
  assert.equal(status, 1, error);
  return error;
}

async function topicNames(prefix: string): Promise<string[]> {
  return (await admin.listTopics()).map(({ name }) => name).filter((n) => n.startsWith(prefix));
}

const record = (name: string, fields: object[]): string =>
  JSON.stringify({ type: 'record', name, fields });
const sink = (name: string, more = ''): string => `
  - name: ${name}
    config:
      connector.class: FileStreamSink
      topics: sunk
      file: ${join(folder.path, 'sunk.txt')}
      ${more}`;

test('a dry run changes nothing, and so does a second run', async () => {
  const yaml = `
topics:
  - name: no
    partitions: 2
    configs: {retention.ms: 9223372036854775807, min.cleanable.dirty.ratio: 0.50, cleanup.policy: "compact, delete"}
quotas:
  - {user: <default>, clientId: "007", configs: {producer_byte_rate: 1024, request_percentage: 12.5}}
  - {ip: 192.0.2.1, configs: {connection_creation_rate: 5}}
schemas:
  - {subject: address, schema: '${record('Address', [{ name: 'city', type: 'string' }])}'}
  - subject: no-value
    compatibility: FULL
    references: [address]
    schema: |
      ${record('Order', [{ name: 'to', type: 'Address' }])}
connectors:${sink('first')}
`;
  assert.match(await applied(yaml, '--dry-run'), /^create topic no\n.*Nothing was changed.\n$/s);
  assert.deepEqual([await topicNames('no'), await registry.subjects()], [[], []]);
  assert.match(await applied(yaml), /Applied 7 changes.\n$/);
  const [configs] = await admin.describeConfigs([{ type: 'topic', name: 'no' }]);
  const retention = configs?.entries.find(({ name }) => name === 'retention.ms');
  assert.equal(retention?.value, '9223372036854775807');
  assert.deepEqual((await registry.version('no-value')).references, [
    { name: 'Address', subject: 'address', version: 1 },
  ]);
  assert.equal(await applied(yaml), 'Nothing to change.\n');
});

test('the plan names what destroys data, and keeps configs that are not declared', async () => {
  await applied('topics: [{name: loss, configs: {retention.ms: -1, segment.ms: 600000}}]');
  const yaml =
    'topics: [{name: loss, partitions: 2, configs: {retention.ms: 5, cleanup.policy: compact}}]';
  assert.equal(
    await applied(yaml, '--dry-run'),
    `change configs of topic loss
  - retention.ms=-1
  + retention.ms=5
  - cleanup.policy=delete
  + cleanup.policy=compact
  ! destroys data: retention.ms is lower, so older records are deleted
  ! destroys data: only the last record of each key is kept
add partitions to topic loss
  - partitions=1
  + partitions=2
  ! keys move to other partitions, and this cannot be undone
keep segment.ms=600000 of topic loss (--prune configs=loss removes it)
Nothing was changed.
`,
  );
  assert.match(await applied(yaml, '--prune', 'configs=lo*'), /- segment.ms=600000/);
  assert.equal(await applied(yaml), 'Nothing to change.\n');
});

test('all that cannot be done is named, and then nothing changes', async () => {
  const schema = (type: string) =>
    `{subject: fixed, schema: '${record('F', [{ name: 'a', type }])}'}`;
  await applied(`topics: [{name: fixed, partitions: 3}]\nschemas: [${schema('string')}]`);
  const error = await refused(`topics:
  - {name: fixed-new}
  - {name: fixed, partitions: 2}
  - name: fixed-typo
    configs:
      retension.ms: 5
  - {name: fixed-number, configs: {retention.ms: 1e3}}
  - {name: not valid}
schemas: [${schema('int')}]
connectors: [{name: c, config: {connector.class: Missing}}]`);
  for (const pattern of [
    /r.yaml:3: topic fixed cannot go from 3 to 2 partitions/,
    /r.yaml:6: .*retension.ms. Did you mean retention.ms\?/,
    /r.yaml:7: .*1e3/,
    /r.yaml:8: .*not valid/,
    /r.yaml:9: subject fixed is incompatible/,
    /r.yaml:10: .*Missing/,
  ])
    assert.match(error, pattern);
  assert.deepEqual(await topicNames('fixed'), ['fixed']);
  const relaxed = `schemas: [${schema('int').replace('{', '{compatibility: none, ')}]`;
  assert.match(await applied(relaxed), /add a version to subject fixed\n.*\+ +"type": "int"/s);
  assert.match(
    await applied(`schemas: [${schema('string')}]`),
    /its version 1, and the latest is 2/,
  );
});

test('only --prune deletes, only within its pattern, and never all of it', async () => {
  const names = ['p-kept', 'p-old', 'p-app-store-changelog', 'other'];
  const declare = (all: string[]) => `
topics: [${all.map((name) => `{name: ${name}}`).join()}]
quotas: [${all.map((name) => `{user: ${name}, configs: {consumer_byte_rate: 9}}`).join()}]
schemas: [${all.map((name) => `{subject: ${name}, schema: '"int"'}`).join()}]
connectors:${all.map((name) => sink(name)).join('')}`;
  await applied(declare(names), '--wait', '60');
  assert.equal(await applied(declare(['p-kept'])), 'Nothing to change.\n');
  assert.match(await refused('# nothing', '--prune', 'topics=*'), /r.yaml is empty/);
  for (const yaml of ['topics: []', 'topics: [{name: p-kpet}]'])
    assert.match(await refused(yaml, '--prune', 'topics=p-*'), /would delete all that it matches/);
  const prune = [
    'topics=p-*',
    'topics=_*',
    'topics=connect*',
    'quotas=p-*',
    'schemas=p-*',
    'connectors=p-*',
  ];
  const words = [...prune.flatMap((each) => ['--prune', each]), '--wait', '60'];
  assert.match(await applied(declare(['p-kept']), ...words), /Applied 7 changes/);
  assert.deepEqual(await topicNames('p-'), ['p-app-store-changelog', 'p-kept']);
  assert.deepEqual(await registry.subjects({ prefix: 'p-' }), ['p-kept']);
  assert.equal(await applied(declare(['p-kept', 'other']), ...words), 'Nothing to change.\n');
  assert.equal((await apply('topics: []', '--prune', 'topics')).status, 2);
  const last = ['--prune', 'quotas=p-*', '--prune', 'quotas=p-kept'];
  assert.match(await applied('quotas: []', ...last), /delete quota of .*p-kept/);
});

test("a connector's secrets reach the worker, and are never printed", async () => {
  const yaml = (line: string) => `connectors:${sink('hidden', line)}`;
  const printed: string[] = [];
  for (const [secret, line, status] of [
    ['s3cret-1', 'api.key: a-${env:APPLY_KEY}', 0],
    ['s3cret-2', 'api.key: a-${env:APPLY_KEY}', 0],
    ['s3cret-3', 'tasks.max: ${env:APPLY_KEY}', 1],
  ] as const) {
    process.env['APPLY_KEY'] = secret;
    const outcome = await apply(yaml(line), '--wait', '60');
    assert.equal(outcome.status, status, outcome.error);
    printed.push(outcome.out, outcome.error);
  }
  const config = await (await fetch(`${worker.url}/connectors/hidden/config`)).text();
  assert.match(config, /"api.key":"a-s3cret-2"/);
  printed.push(await applied(yaml('api.key: $${env:OF_WORKER}'), '--dry-run'));
  assert.match(printed.at(-1)!, /\+ api.key=\$\{env:OF_WORKER\}/);
  printed.push(await applied(yaml(''), '--dry-run'));
  assert.doesNotMatch(printed.join(''), /s3cret/);
});

test('a failure on the way says what was applied, and what was not', async () => {
  // Each is valid alone, but their names collide.
  const { status, out, error } = await apply(
    'topics: [{name: half.a}, {name: half_a}, {name: half-b}]',
  );
  assert.equal(status, 1);
  assert.match(out, /\napplied: create topic half.a\n$/);
  assert.match(
    error,
    /^failed: create topic half_a\nnot applied: create topic half-b\nApplied 1 of 3 changes.*collides/s,
  );
  assert.deepEqual(await topicNames('half'), ['half.a']);
});

test('the services on localhost are not assumed for another cluster', async () => {
  writeFileSync('r.yaml', `connectors:${sink('far')}`);
  const { status, error } = await run(`apply r.yaml --bootstrap-server ${bootstrapServers}`);
  assert.equal(status, 2);
  assert.match(error, /use --url/);
});
