import assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { writtenFiles } from '@odradek/world/contract';
import { readResources } from './files.ts';

const page = readFileSync(join(import.meta.dirname, '../../../../../docs/deploy/apply.md'), 'utf8');
const folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-files-'));
process.chdir(folder.path);
after(() => folder.remove());
Object.assign(process.env, { SHOP_PASSWORD: 's3cret', APPLY_EMPTY: '' });

function read(content: string | Uint8Array) {
  writeFileSync('r.yaml', content);
  return readResources(['r.yaml'], { mayDelete: false });
}

test("the manual's example is read alike, however an editor saved it", () => {
  const [, example = ''] = /```yaml\n(.*?)```/s.exec(page)!;
  const names = (content: string | Uint8Array) =>
    Object.values(read(content)).map((all: { name: string }[]) => all.map(({ name }) => name));
  const expected = names(example);
  assert.deepEqual(
    expected.map((all) => all.length),
    [1, 1, 5, 1, 1, 0, 1, 0],
  );
  for (const { how, bytes } of writtenFiles.writtenForms(example))
    assert.deepEqual(names(bytes), expected, how);
});

test('each mistake is refused with its line and with advice', () => {
  const acl = (rest: string) => `acls: [{principal: User:a, ${rest}}]`;
  const password = (text: string) => `users: [{name: a, password: "${text}"}]`;
  for (const [yaml, pattern] of [
    ['topic: []', /unknown key topic in the file. Did you mean topics\?/],
    ['- name: a', /the file must be a mapping/],
    ['topics: {name: a}', /topics must be a list/],
    ['topics: [{name: a, replication-factor: 3}]', /Did you mean replicationFactor\?/],
    ['topics: [{partitions: 1}]', /a topic needs name/],
    ['topics: [{name: a, partitions: 1e3}]', /partitions must be digits .* not 1e3/],
    ['topics: [{name: a, configs: {retention.ms: }}]', /retention.ms must be a text, but is empty/],
    ['topics: [{name: a}, {name: a}]', /topic a is also declared at r.yaml:2/],
    ['topics: [{name: __consumer_offsets}]', /the cluster's own topics/],
    ['topics: [{name: "${env:HOME}"}]', /variables are only resolved in/],
    [password('s3cret'), /must not be written in the file/],
    [password('${env:APPLY_MISSING}'), /APPLY_MISSING\} is not set/],
    [password('${env:APPLY_EMPTY}'), /APPLY_EMPTY\} is empty/],
    [password('${file:secret.txt}'), /\$\{directory:PATH:FILE\} for a whole file/],
    [password('${file:none.properties:a}'), /Could not read properties from file none/],
    ['acls: [{principal: ann, topic: t, operations: Read}]', /not a principal such as/],
    [acl('topic: t, operations: [Raed]'), /Did you mean Read\?/],
    [acl('topic: t'), /either operations or roles/],
    [acl('topic: t, roles: consumer'), /the role consumer needs group/],
    [acl('topic: t, group: g, roles: producer'), /grant nothing on group/],
    [acl('topic: t-*, operations: Read'), /patternType: prefixed/],
    [acl('topic: "a, b", operations: Read'), /no topic can be named a, b/],
    [acl('cluster: no, operations: All'), /cluster cannot be no/],
    ['quotas: [{user: a, ip: 192.0.2.1}]', /user, clientId or both, or else ip/],
    ['quotas: [{user: a, configs: {producer_bytes_rate: 1}}]', /Did you mean producer_byte_rate/],
    ['schemas: [{subject: s, file: none.avsc}]', /cannot read none.avsc/],
    ['connectors: [{name: c, config: {topics: t}}]', /needs connector.class/],
  ] as const) {
    const message = new RegExp(`^(?![^]*s3cret)[^]*\\nr.yaml:2: .*${pattern.source}`);
    assert.throws(() => read(`# first line\n${yaml}`), { message }, yaml);
  }
});

test('a folder is read with its subfolders and documents, and paths start at each file', () => {
  for (const name of ['all/team', 'all/..data', 'none']) mkdirSync(name, { recursive: true });
  writeFileSync(
    'all/a.yaml',
    'x-t: &t {partitions: 2}\ntopics: [{name: a, <<: *t}]\n---\ntopics: [{name: b}]',
  );
  writeFileSync('all/..data/a.yaml', 'topics: [{name: a}]');
  writeFileSync('all/empty.yaml', '# later');
  writeFileSync('all/team/users.yml', 'users: [{name: u, password: "${file:p.properties:u}"}]');
  writeFileSync('all/team/p.properties', 'u=s3cret\n');
  const { topics, users } = readResources(['all'], { mayDelete: false });
  assert.deepEqual(
    topics.map(({ place, partitions }) => [place, partitions]),
    [
      [join('all', 'a.yaml:2'), 2],
      [join('all', 'a.yaml:4'), undefined],
    ],
  );
  assert.equal(users[0]?.password, 's3cret');
  assert.throws(() => readResources(['all'], { mayDelete: true }), /empty.yaml is empty/);
  assert.throws(() => readResources(['none'], { mayDelete: false }), /none has no .yaml/);
});
