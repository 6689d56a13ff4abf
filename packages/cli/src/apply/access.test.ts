/** `odradek apply` for users and ACLs, run by a user who is no super user. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after, type TestContext } from 'node:test';
import { startBroker } from '@odradek/broker';
import { run } from '../testing/stage.ts';

const folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-access-'));
process.chdir(folder.path);
mkdirSync('secrets');
after(() => folder.remove());

const user = (name: string, more = ''): string =>
  `{name: ${name}, password: "\${directory:secrets:${name}}"${more}}`;
const own = '{principal: User:ci, cluster: true, operations: All}';

function loginAs(name: string, password: string): void {
  const module = 'org.apache.kafka.common.security.scram.ScramLoginModule';
  writeFileSync(
    'login.properties',
    `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=${module} required username="${name}" password="${password}";`,
  );
}

async function start(t: TestContext) {
  const broker = await startBroker({
    settings: {
      listeners: 'PLAINTEXT://127.0.0.1:0,LOGIN://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      'listener.security.protocol.map':
        'PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
      'allow.everyone.if.no.acl.found': 'true',
    },
  });
  t.after(() => broker.stop());
  const [open = '', secured = ''] = broker.bootstrapServers.split(',');
  await run(`users set ci --bootstrap-server ${open}`, { input: 'first\n' });
  loginAs('ci', 'first');
  writeFileSync('secrets/ci', 'first\n');
  writeFileSync('secrets/ann', 's3cret-1\n');
  const at = `--bootstrap-server ${secured} --command-config login.properties`;
  const apply = async (yaml: string, status = 0, more = at): Promise<string> => {
    writeFileSync('r.yaml', yaml);
    const outcome = await run(`apply r.yaml ${more}`);
    assert.equal(outcome.status, status, outcome.error);
    assert.doesNotMatch(outcome.out + outcome.error, /s3cret/);
    return outcome.out + outcome.error;
  };
  return { apply, at, open };
}

test('a password is only set when it differs, or when that cannot be known', async (t) => {
  const { apply, at, open } = await start(t);
  const yaml = `users: [${user('ann')}]`;
  assert.match(await apply(yaml), /^create user ann \(SCRAM-SHA-512\)/);
  assert.equal(await apply(yaml), 'Nothing to change.\n');
  writeFileSync('secrets/ann', 's3cret-2');
  assert.match(await apply(yaml), /^change user ann \(SCRAM-SHA-512\)\n {2}\+ password=\[hidden\]/);
  assert.match(await apply(yaml, 0, `--bootstrap-server ${open}`), /password is set again/);
  const both = `users: [${user('ann', ', mechanisms: [SCRAM-SHA-256, SCRAM-SHA-512]')}]`;
  await apply(both);
  assert.match(await apply(both), /set again: this listener has no SCRAM-SHA-256 login/);
  assert.match(await apply(yaml), /^keep the SCRAM-SHA-256 password of user ann/);
  loginAs('ann', 's3cret-2');
  assert.equal((await run(`topics list ${at}`)).status, 0);
});

test("the caller's own password is changed last", async (t) => {
  const { apply } = await start(t);
  writeFileSync('secrets/ci', 's3cret-3');
  assert.match(
    await apply(`users: [${user('ci')}]\nacls: [${own}]`),
    /! the next run must log in with this password\n\napplied: create ACL.*\napplied: change user ci/,
  );
});

test('the caller is not locked out by new ACLs, nor by --prune', async (t) => {
  const { apply, at, open } = await start(t);
  const other = '{principal: User:ann, cluster: true, operations: Describe}';
  assert.match(await apply(`acls: [${other}]`, 1), /r.yaml:1: the first ACL on the cluster/);
  const denial = '{principal: "User:*", permission: deny, cluster: true, operations: Alter}';
  assert.match(await apply(`acls: [${own}, ${denial}]`, 1), /would lock this command out/);
  const reader = '{principal: User:ann, topic: t, group: g, roles: [consumer]}';
  await apply(`users: [${user('ann')}]\nacls: [${other}, ${reader}, ${own}]`);
  await run(`users set bob --bootstrap-server ${open}`, { input: 'x\n' });
  const yaml = `users: [${user('ann')}]\nacls: [${reader}]`;
  const pruning = `${at} --prune users=* --prune acls=*`;
  assert.equal(
    await apply(yaml, 0, `${pruning} --dry-run`),
    `delete ACL allow User:ann describe on cluster kafka-cluster
delete user bob (SCRAM-SHA-512)
keep user ci (SCRAM-SHA-512), who runs this command
keep ACL allow User:ci all on cluster kafka-cluster, whose user runs this command
Nothing was changed.
`,
  );
  await apply(yaml, 0, pruning);
  assert.match(await apply(yaml, 0, pruning), /^keep user ci.*\nkeep ACL.*\nNothing to change/);
});
