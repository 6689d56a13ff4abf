/** A real etcd, API server, controller manager and scheduler on loopback, with `kubectl` and `helm` for them. */
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sendHttp } from '@odradek/world/node/http';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { fromCondaForge, installed, startProcess } from '../../harness/programs/servers.ts';

const CONTROLLERS = [
  ...[
    'statefulset',
    'deployment',
    'replicaset',
    'disruption',
    'serviceaccount',
    'garbagecollector',
    'namespace',
  ],
  ...['persistentvolume-binder', 'pvc-protection'],
];
const COMMAND_MS_MAX = 600_000;

export class ControlPlane implements AsyncDisposable {
  readonly folder: string = temporaryFolder('kubernetes');
  readonly kubeconfig: string = join(this.folder, 'kubeconfig');
  readonly port: number;
  readonly #token = randomUUID();
  readonly #processes = new AsyncDisposableStack();

  static async start(): Promise<ControlPlane> {
    const plane = new ControlPlane(await freePort());
    try {
      await plane.#start();
      return plane;
    } catch (error) {
      await plane[Symbol.asyncDispose]();
      throw error;
    }
  }

  private constructor(port: number) {
    this.port = port;
  }

  get certificate(): string {
    return readFileSync(join(this.folder, 'cert.pem'), 'utf8');
  }

  /** `line` is such as `GET /api/v1/pods`. A PATCH merges. */
  async request<Response = unknown>(line: string, content?: object): Promise<Response> {
    const [method, path] = line.split(' ');
    const { status, body } = await sendHttp(`https://127.0.0.1:${this.port}${path}`, {
      method,
      headers: { 'content-type': `application/${method === 'PATCH' ? 'merge-patch+' : ''}json` },
      body: content && JSON.stringify(content),
      login: { token: this.#token },
      tls: { trust: [this.certificate] },
      timeoutMs: 60_000,
    });
    if (status >= 300) throw new Error(`${line}: ${status} ${String(body)}`);
    return JSON.parse(String(body));
  }

  /** Words are separated by spaces; each of `more` is one word. */
  async run(tool: 'kubectl' | 'helm', words: string, ...more: readonly string[]): Promise<string> {
    // Neither may read or write the user's own settings and caches.
    const env = { KUBECONFIG: this.kubeconfig, HOME: this.folder, XDG_CACHE_HOME: this.folder };
    const args = [...words.split(' '), ...more];
    return (await runOrThrow(await fromCondaForge(tool), args, { env, timeoutMs: COMMAND_MS_MAX }))
      .stdout;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#processes.disposeAsync();
  }

  async #start(): Promise<void> {
    const [cert, key, tokens] = ['cert.pem', 'key.pem', 'tokens.csv'].map((name) =>
      join(this.folder, name),
    );
    const server = `https://127.0.0.1:${this.port}`;
    const [etcd, peers] = [
      `http://127.0.0.1:${await freePort()}`,
      `http://127.0.0.1:${await freePort()}`,
    ];
    await runOrThrow(installed('openssl'), [
      ...'req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1'.split(
        ' ',
      ),
      ...['-keyout', `${key}`, '-out', `${cert}`],
    ]);
    writeFileSync(`${tokens}`, `${this.#token},admin,1,system:masters\n`);
    const config = {
      'current-context': 'test',
      clusters: [{ name: 'test', cluster: { server, 'certificate-authority': cert } }],
      users: [{ name: 'test', user: { token: this.#token } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    };
    writeFileSync(this.kubeconfig, JSON.stringify(config), { mode: 0o600 });
    await this.#launch('etcd', () => sendHttp(`${etcd}/health`, { timeoutMs: 5000 }), {
      'data-dir': join(this.folder, 'etcd'),
      'listen-client-urls': etcd,
      'advertise-client-urls': etcd,
      'listen-peer-urls': peers,
      'initial-advertise-peer-urls': peers,
      'initial-cluster': `default=${peers}`,
    });
    await this.#launch('kube-apiserver', () => this.request('GET /api/v1/namespaces/default'), {
      'etcd-servers': etcd,
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'secure-port': this.port,
      'endpoint-reconciler-type': 'none',
      // With this old etcd, watches would fail with "Too large resource version".
      'watch-cache': false,
      'tls-cert-file': cert,
      'tls-private-key-file': key,
      'token-auth-file': tokens,
      'authorization-mode': 'RBAC',
      'service-account-issuer': server,
      'service-account-key-file': key,
      'service-account-signing-key-file': key,
    });
    const client = { kubeconfig: this.kubeconfig, 'secure-port': 0, 'leader-elect': false };
    const hasAccount = () => this.request('GET /api/v1/namespaces/default/serviceaccounts/default');
    await this.#launch('kube-controller-manager', hasAccount, {
      ...client,
      'flex-volume-plugin-dir': join(this.folder, 'flex'),
      controllers: CONTROLLERS.join(),
    });
    await this.#launch('kube-scheduler', hasAccount, client);
  }

  async #launch(
    program: Parameters<typeof fromCondaForge>[0],
    probe: () => Promise<unknown>,
    flags: Readonly<Record<string, string | number | boolean | undefined>>,
  ): Promise<void> {
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    this.#processes.use(
      await startProcess([await fromCondaForge(program), ...args], this.folder, probe),
    );
  }
}
