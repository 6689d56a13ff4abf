import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { suite } from 'node:test';
import { type RunningBroker, startBroker } from '@odradek/broker';
import { sendHttp } from '@odradek/world/node/http';
import { run } from '../testing/stage.ts';

function folder(): string {
  return mkdtempSync(join(tmpdir(), 'odradek-cli-'));
}

async function succeeds(line: string, input = ''): Promise<string> {
  const { status, out, error } = await run(line, { input });
  assert.equal(status, 0, error);
  return out;
}

function settingsOf(user: string, password: string, ca: string): string {
  const module = 'org.apache.kafka.common.security.scram.ScramLoginModule';
  return [
    'security.protocol=SASL_SSL',
    'sasl.mechanism=SCRAM-SHA-512',
    `sasl.jaas.config=${module} required username="${user}" password="${password}";`,
    'ssl.truststore.type=PEM',
    `ssl.truststore.location=${ca}`,
  ].join('\n');
}

function startSecured(certificates: string): Promise<RunningBroker> {
  return startBroker({
    settings: {
      listeners: 'PLAINTEXT://127.0.0.1:0,BOTH://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,BOTH:SASL_SSL,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': join(certificates, 'node.store.pem'),
      'delegation.token.secret.key': 'key',
      'metrics.http.listener': 'https://127.0.0.1:0',
      'metrics.http.login': 'scraper:hush',
    },
  });
}

suite('security commands', () => {
  test('create certificates, users and tokens that a node accepts', async () => {
    const directory = folder();
    await succeeds(`certs authority --directory ${directory}`);
    await succeeds(`certs create node --directory ${directory} --host 127.0.0.1`);
    assert.equal(statSync(join(directory, 'node.key')).mode & 0o777, 0o600);
    await using broker = await startSecured(directory);
    const metrics = await sendHttp(broker.metricsUrl ?? '', {
      timeoutMs: 5000,
      tls: { trust: [readFileSync(join(directory, 'ca.pem'), 'utf8')] },
      login: { username: 'scraper', password: 'hush' },
    });
    assert.match(`${broker.metricsUrl} ${metrics.status}`, /^https:.* 200$/);
    const [open = '', secured = ''] = broker.bootstrapServers.split(',');
    await succeeds(`users set ann --bootstrap-server ${open}`, 'secret\n');
    assert.match(
      await succeeds(`users list --bootstrap-server ${open}`),
      /ann +SCRAM-SHA-512 +8192/,
    );
    const file = join(directory, 'ann.properties');
    writeFileSync(file, settingsOf('ann', 'secret', join(directory, 'ca.pem')));
    const at = `--bootstrap-server ${secured} --command-config ${file}`;
    await succeeds(`topics create orders ${at}`);
    const [token] = JSON.parse(await succeeds(`tokens create --renewer bob --json ${at}`));
    assert.deepEqual([token.owner, token.renewers], ['User:ann', ['bob']]);
    await succeeds(`tokens renew ${token.hmac} --for 12h ${at}`);
    assert.match(await succeeds(`tokens list ${at}`), /User:ann +User:bob/);
    await succeeds(`tokens expire ${token.hmac} ${at}`);
    assert.equal(JSON.parse(await succeeds(`tokens list --json ${at}`)).length, 0);
    writeFileSync(file, settingsOf('ann', 'wrong', join(directory, 'ca.pem')));
    const refused = await run(`topics list ${at}`);
    assert.equal(refused.status, 1);
    assert.match(refused.error, /SCRAM-SHA-512/);
    assert.doesNotMatch(refused.error, /wrong/);
    await succeeds(`users delete ann --bootstrap-server ${open}`);
    rmSync(directory, { recursive: true });
  });

  test('do not overwrite keys', async () => {
    const directory = folder();
    await succeeds(`certs authority --directory ${directory}`);
    const before = readFileSync(join(directory, 'ca.key'), 'utf8');
    assert.equal((await run(`certs authority --directory ${directory}`)).status, 1);
    assert.equal(readFileSync(join(directory, 'ca.key'), 'utf8'), before);
    assert.equal((await run(`certs create ../x --directory ${directory}`)).status, 2);
    rmSync(directory, { recursive: true });
  });

  test('write a configuration that only its owner can read', async () => {
    const directory = join(folder(), 'to be', 'secure');
    const words = ['--directory', directory];
    const { out: said } = await run('security quickstart --port 20123', { words });
    // Paths are quoted for the shell, and the first step works as printed.
    const [format = ''] = /odradek storage format[^]*?\]'\n/.exec(said) ?? [];
    const uuid = '"$(odradek storage random-uuid)"';
    const split = `for word in ${format.replace(uuid, 'AAAAAAAAAAAAAAAAAAAAAA')}; do echo "$word"; done`;
    const typed = execFileSync('sh', ['-c', split.replace('\n;', ';')], { encoding: 'utf8' });
    const formatted = await run('storage format', { words: typed.trim().split('\n').slice(3) });
    assert.equal(formatted.status, 0, formatted.error);
    assert.match(
      formatted.out,
      /^formatted .*\/to be\/secure\/data for the features of 4\.4-IV2\n$/,
    );
    for (const name of ['server.properties', 'admin.properties', 'certs/node.store.pem']) {
      assert.equal(statSync(join(directory, name)).mode & 0o777, 0o600, name);
    }
    assert.match(said, /odradek start/);
    const settings = readFileSync(join(directory, 'server.properties'), 'utf8');
    assert.match(settings, /SECURE:SASL_SSL/);
    assert.match(settings, /^audit\.log\.file=.*\/audit\.log$/m);
    assert.equal((await run('security quickstart', { words })).status, 1);
    rmSync(directory, { recursive: true });
  });
});
