/** A realm of MIT Kerberos in a temporary folder, with its KDC on the loopback address. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listens } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { installed, type ServerProcess, startProcess } from '../../harness/programs/servers.ts';

export const REALM = 'SHOP.TEST';

export class Realm implements AsyncDisposable {
  readonly folder: string = temporaryFolder('kerberos');
  readonly configFile: string = join(this.folder, 'krb5.conf');
  readonly #port: number;
  #kdc: ServerProcess | undefined;

  static async start(): Promise<Realm> {
    const realm = new Realm(await freePort());
    await realm.#run('kdb5_util', ['create', '-s', '-P', 'master']);
    const variables = Object.entries(realm.#environment).map((pair) => pair.join('='));
    const command = ['env', ...variables, installed('krb5kdc'), '-n'];
    realm.#kdc = await startProcess(command, realm.folder, async () => {
      if (!(await listens(realm.#port))) throw new Error('it does not listen');
    });
    return realm;
  }

  private constructor(port: number) {
    this.#port = port;
    this.writeConfig('krb5.conf');
    const address = `127.0.0.1:${port}`;
    const profile = `[kdcdefaults]
kdc_listen = ${address}
kdc_tcp_listen = ${address}
[realms]
${REALM} = {
  database_name = ${this.folder}/principals
  key_stash_file = ${this.folder}/stash
  max_renewable_life = 1d
}
`;
    writeFileSync(join(this.folder, 'kdc.conf'), profile);
  }

  get kdc(): ServerProcess {
    if (this.#kdc === undefined) throw new Error('the KDC has not started');
    return this.#kdc;
  }

  /** A `krb5.conf` that asks no DNS. Returns its path. */
  writeConfig(name: string, ...defaults: readonly string[]): string {
    const text = `[libdefaults]
default_realm = ${REALM}
dns_lookup_kdc = false
dns_lookup_realm = false
dns_canonicalize_hostname = false
rdns = false
qualify_shortname = ""
${defaults.join('\n')}
[realms]
${REALM} = {
  kdc = 127.0.0.1:${this.#port}
}
`;
    writeFileSync(join(this.folder, name), text);
    return join(this.folder, name);
  }

  /** Creates a principal, and returns the path of its keytab. */
  async add(principal: string, ...flags: readonly string[]): Promise<string> {
    await this.#run('kadmin.local', [
      'addprinc',
      '-randkey',
      '+requires_preauth',
      ...flags,
      principal,
    ]);
    return this.newKey(principal, `${principal.replace('/', '-')}.keytab`);
  }

  /** Keytabs with the former key are useless afterwards. */
  async newKey(principal: string, file: string): Promise<string> {
    const keytab = join(this.folder, file);
    await this.#run('kadmin.local', ['ktadd', '-k', keytab, principal]);
    return keytab;
  }

  /** Returns the path of a new ticket cache. */
  async kinit(principal: string, keytab: string, ...flags: readonly string[]): Promise<string> {
    const cache = join(temporaryFolder('tickets'), 'cache');
    await this.#run('kinit', [...flags, '-c', cache, '-kt', keytab, principal]);
    return cache;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#kdc?.[Symbol.asyncDispose]();
  }

  get #environment(): Record<string, string> {
    return { KRB5_CONFIG: this.configFile, KRB5_KDC_PROFILE: join(this.folder, 'kdc.conf') };
  }

  async #run(program: string, args: readonly string[]): Promise<void> {
    await runOrThrow(installed(program), args, { env: this.#environment });
  }
}

/** The value of `sasl.jaas.config`. */
export function keytabLogin(principal: string, keytab: string): string {
  const options = `useKeyTab=true storeKey=true keyTab="${keytab}" principal="${principal}@${REALM}"`;
  return `com.sun.security.auth.module.Krb5LoginModule required ${options};`;
}
