/** Logins that must fail, each with a message that names its cause. */
import assert from 'node:assert/strict';
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Client as AnyClient } from '@odradek/client/any-world';
import type { Kerberos, KerberosContext } from '@odradek/world';
import { nodeWorld } from '@odradek/world/node';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import type { Score } from '../../harness/suite.ts';
import { keytabLogin } from './realm.ts';
import { type Scene, SERVICE } from './scene.ts';

const LOGIN_SETTING = 'listener.name.sasl_plaintext.gssapi.sasl.jaas.config';

export async function causes(score: Score, scene: Scene): Promise<void> {
  await refusedStarts(score, scene);
  await using started = await scene.startNode('odradek');
  const { node, address } = started;
  const { realm } = scene;
  const fails = async (message: RegExp, login?: string): Promise<void> => {
    const { status, stderr } = await scene.command(
      address,
      ['topics', 'list'],
      scene.clientFile(login),
    );
    assert.match(stderr, message);
    assert.equal(status, 1);
  };
  await wrongKeytabs(score, scene, fails);
  await score.check('the KDC does not know the service', async () => {
    await using client = scene.client(address, { keytab: scene.keytabs.ann, serviceName: 'other' });
    await assert.rejects(
      client.admin().describeCluster(),
      /other\/localhost.*sasl\.kerberos\.service\.name/,
    );
  });
  await score.check('bytes that are no ticket are refused, and the node goes on', async () => {
    for (const bytes of [Buffer.alloc(0), Buffer.from('ticket'), Buffer.alloc(70_000, 0x60)])
      await assert.rejects(
        logInWith(scene, address, async () => bytes),
        /invalid credentials/,
      );
    await logInWith(scene, address, async (token) => token);
  });
  await score.check('a ticket that is sent a second time is refused', async () => {
    let first: Uint8Array | undefined;
    const again = async (token: Uint8Array) => (first ??= token);
    await logInWith(scene, address, again);
    await assert.rejects(logInWith(scene, address, again), /invalid credentials/);
    assert.notEqual(node.logLines(/replay/).length, 0);
  });
  await changedLogin(score, scene, address);
  await deadKdc(score, scene, address, fails);
  await score.check('the clocks differ', async () => {
    const strict = realm.writeConfig('strict.conf', 'clockskew = 1');
    await using other = await scene.startNode(
      'odradek',
      {},
      { KAFKA_OPTS: `-Djava.security.krb5.conf=${strict}` },
    );
    // A token that is late looks like that of a client whose clock is behind.
    const late = (token: Uint8Array) => delay(2500, token);
    await assert.rejects(logInWith(scene, other.address, late), /clocks .* differ too much/);
  });
  await score.check("the node's keytab has an old key, until its file is replaced", async () => {
    await realm.newKey(SERVICE, 'unused.keytab');
    await fails(/the broker's keytab has no key/);
    assert.notEqual(node.logLines(/keytab.*klist/).length, 0);
    await realm.newKey(SERVICE, 'kafka-localhost.keytab');
    assert.equal((await scene.command(address, ['topics', 'list'])).status, 0);
  });
  await replacedKey(score, scene, address);
}

async function wrongKeytabs(
  score: Score,
  scene: Scene,
  fails: (message: RegExp, login: string) => Promise<void>,
): Promise<void> {
  const { realm } = scene;
  await score.check("a client's keytab is that of another principal", () =>
    fails(
      /as bob@.* with the keytab .*ann\.keytab: No key table entry.*klist/,
      keytabLogin('bob', scene.keytabs.ann),
    ),
  );
  await score.check("a client's keytab is missing", () =>
    fails(/absent\.keytab.* not found/, keytabLogin('ann', join(realm.folder, 'absent.keytab'))),
  );
  await score.check("a client's keytab has an old key", async () => {
    const old = await realm.add('cara');
    await realm.newKey('cara', 'newer.keytab');
    await fails(/as cara@.* current key/, keytabLogin('cara', old));
  });
}

async function replacedKey(score: Score, scene: Scene, address: string): Promise<void> {
  await score.check("a client with a ticket for the node's former key gets a new one", async () => {
    await logInWith(scene, address, async (token) => token);
    renameSync(await scene.realm.newKey(SERVICE, 'only-new.keytab'), scene.keytabs[SERVICE]);
    await logInWith(scene, address, async (token) => token);
  });
}

async function changedLogin(score: Score, scene: Scene, address: string): Promise<void> {
  await score.check('a login with a wrong keytab is not stored, and a right one is', async () => {
    await using client = scene.client(address, { keytab: scene.keytabs.ann });
    const set = (keytab: string) => {
      const changes = [
        { name: LOGIN_SETTING, operation: 'set', value: keytabLogin(SERVICE, keytab) },
      ] as const;
      return client.admin().alterConfigs([{ type: 'broker', name: '1', changes }]);
    };
    for (const keytab of [join(scene.realm.folder, 'absent.keytab'), scene.keytabs.ann])
      await assert.rejects(set(keytab), /cannot use the keytab/);
    await logInWith(scene, address, async (token) => token);
    await set(scene.keytabs[SERVICE]);
    await logInWith(scene, address, async (token) => token);
  });
}

async function refusedStarts(score: Score, scene: Scene): Promise<void> {
  const refused = (message: RegExp, ...args: Parameters<Scene['startNode']>) =>
    assert.rejects(
      scene.startNode(...args).then((started) => started[Symbol.asyncDispose]()),
      message,
    );
  await score.check('a node does not start with the keytab of another principal', () =>
    refused(/cannot use the keytab .*ann\.keytab.*kafka\/localhost/, 'odradek', {
      [LOGIN_SETTING]: keytabLogin(SERVICE, scene.keytabs.ann),
    }),
  );
  await score.check('a node does not start without the library', async () => {
    const folder = temporaryFolder('libraries');
    writeFileSync(join(folder, 'libgssapi_krb5.so.2'), '');
    await refused(
      /needs the library .* Install libgssapi-krb5-2/,
      'odradek',
      {},
      { LD_LIBRARY_PATH: folder },
    );
  });
}

async function deadKdc(
  score: Score,
  scene: Scene,
  address: string,
  fails: (message: RegExp) => Promise<void>,
): Promise<void> {
  const { realm, keytabs } = scene;
  await score.check(
    'the KDC hangs: a command says so, and a client with a ticket gets in',
    async () => {
      await logInWith(scene, address, async (token) => token);
      process.kill(realm.kdc.pid(), 'SIGSTOP');
      try {
        await Promise.all([
          fails(/KDC does not answer/),
          logInWith(scene, address, async (token) => token),
        ]);
      } finally {
        process.kill(realm.kdc.pid(), 'SIGCONT');
      }
    },
  );
  await score.check('the KDC is down: a call says so, or waits until it is back', async () => {
    await using client = scene.client(address, { principal: 'ann', keytab: keytabs.ann });
    const admin = client.admin();
    let waiting: Promise<unknown> | undefined;
    await realm.kdc.crash(async () => {
      await assert.rejects(admin.describeCluster({ timeoutMs: 3000 }), /Check that the KDC runs/);
      waiting = admin.describeCluster();
    });
    await waiting;
  });
}

/** Logs in once, with what `change` makes of the first token. */
async function logInWith(
  scene: Scene,
  address: string,
  change: (token: Uint8Array) => Promise<Uint8Array>,
): Promise<void> {
  const world = nodeWorld({ report: { level: 'error' } });
  const real = await world.kerberos?.();
  assert.ok(real !== undefined);
  const changing = (context: KerberosContext): KerberosContext => ({
    ...context,
    async step(input) {
      const step = await context.step(input);
      return input.length === 0 ? { ...step, token: await change(step.token) } : step;
    },
  });
  const kerberos: Kerberos = {
    ...real,
    initiate: (...args) => real.initiate(...args).then(changing),
  };
  const options = { bootstrapServers: address, sasl: scene.sasl({ keytab: scene.keytabs.ann }) };
  await using client = new AnyClient({ ...world, kerberos: async () => kerberos }, options);
  await client.admin().describeVersions();
}
