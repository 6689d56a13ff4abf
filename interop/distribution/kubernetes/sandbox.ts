/**
 * The volumes and variables of a pod, and the command line that runs one of its containers with bubblewrap:
 * as process 1, not as root, and on a read-only root in which this checkout takes the place of the image.
 */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { installed } from '../../harness/programs/servers.ts';
import type { ControlPlane } from './control-plane.ts';
import type { Network } from './network.ts';
import type { Claim, Container, Pod, Volume } from './objects.ts';

type Files = Readonly<Record<string, string>>;

const CHECKOUT = resolve(import.meta.dirname, '../../..');
const IMAGE = '/opt/odradek';
export const HOST_ADDRESS = '127.0.0.1';

export class Sandbox {
  readonly address: string;
  readonly #plane: ControlPlane;
  readonly #network: Network;
  readonly #pod: Pod;
  readonly #path: string;
  readonly #folders = new Map<string, string>();

  constructor(plane: ControlPlane, network: Network, pod: Pod) {
    this.#plane = plane;
    this.#network = network;
    this.#pod = pod;
    this.#path = `/api/v1/namespaces/${pod.metadata.namespace}`;
    this.address = network.newAddress();
  }

  /** A second call brings secrets up to date. */
  async mountVolumes(): Promise<void> {
    for (const volume of this.#pod.spec.volumes) {
      if (this.#folders.has(volume.name) && volume.secret === undefined) continue;
      const folder = await this.#folderOf(volume);
      const files = await this.#filesOf(volume);
      mkdirSync(folder, { recursive: true });
      // A renewed certificate is noticed by its file, so that must not come before its key.
      for (const name of Object.keys(files).toSorted().toReversed()) {
        writeFileSync(join(folder, '.next'), files[name] ?? '');
        renameSync(join(folder, '.next'), join(folder, name));
      }
      this.#folders.set(volume.name, folder);
    }
  }

  async commandLine(
    container: Container,
    command?: readonly string[],
  ): Promise<[string, ...string[]]> {
    const { metadata, spec } = this.#pod;
    const env = await this.#environmentOf(container);
    const user = String(spec.securityContext.runAsUser ?? 1001);
    const mounts = container.volumeMounts.flatMap(({ name, mountPath }) => {
      const volume = spec.volumes.find((each) => each.name === name);
      const isWritable = (volume?.secret ?? volume?.configMap ?? volume?.projected) === undefined;
      return [isWritable ? '--bind' : '--ro-bind', this.#folders.get(name) ?? '', mountPath];
    });
    return [
      installed('bwrap'),
      ...['--unshare-user', '--uid', user, '--gid', user, '--unshare-pid', '--as-pid-1'],
      ...['--unshare-uts', '--hostname', metadata.name, '--proc', '/proc', '--dev', '/dev'],
      ...['/usr', '/bin', '/lib', '/lib64'].flatMap((path) => ['--ro-bind-try', path, path]),
      ...['--ro-bind', CHECKOUT, IMAGE, ...this.#network.resolverMounts, ...mounts],
      ...['--remount-ro', '/', '--chdir', '/', '--clearenv'],
      ...Object.entries(env).flatMap((entry) => ['--setenv', ...entry]),
      ...(command ??
        [...container.command, ...(container.args ?? [])].map((word) => expanded(word, env))),
    ];
  }

  async #folderOf({ name, persistentVolumeClaim: claim }: Volume): Promise<string> {
    const { folder } = this.#plane;
    if (claim === undefined) return join(folder, 'pods', this.#pod.metadata.uid, name);
    const line = `GET ${this.#path}/persistentvolumeclaims/${claim.claimName}`;
    return join(folder, 'volumes', (await this.#plane.request<Claim>(line)).metadata.uid);
  }

  async #filesOf({ secret, configMap, projected }: Volume): Promise<Files> {
    if (configMap !== undefined) {
      return (
        await this.#plane.request<{ data: Files }>(`GET ${this.#path}/configmaps/${configMap.name}`)
      ).data;
    }
    if (secret !== undefined)
      return this.#secret(
        secret.secretName,
        secret.items?.map(({ key }) => key),
      );
    if (projected === undefined) return {};
    const { metadata, spec } = this.#pod;
    const boundObjectRef = {
      apiVersion: 'v1',
      kind: 'Pod',
      name: metadata.name,
      uid: metadata.uid,
    };
    const { status } = await this.#plane.request<{ status: { token: string } }>(
      `POST ${this.#path}/serviceaccounts/${spec.serviceAccountName}/token`,
      { spec: { boundObjectRef, expirationSeconds: 86_400 } },
    );
    return { token: status.token, 'ca.crt': this.#plane.certificate };
  }

  async #secret(name: string, keys: readonly string[] | undefined): Promise<Files> {
    const { data } = await this.#plane.request<{ data: Files }>(
      `GET ${this.#path}/secrets/${name}`,
    );
    return Object.fromEntries(
      (keys ?? Object.keys(data)).map((key) => {
        const value = data[key];
        if (value === undefined) throw new Error(`the secret ${name} has no key ${key}`);
        return [key, Buffer.from(value, 'base64').toString()];
      }),
    );
  }

  async #environmentOf({ env: variables = [] }: Container): Promise<Files> {
    const { metadata, spec } = this.#pod;
    const fields: Readonly<Record<string, string | undefined>> = {
      'metadata.name': metadata.name,
      'metadata.uid': metadata.uid,
      "metadata.labels['pod-template-hash']": metadata.labels?.['pod-template-hash'],
      'spec.nodeName': spec.nodeName,
      'status.hostIP': HOST_ADDRESS,
    };
    const env: Record<string, string> = {
      PATH: `${IMAGE}/bin:/usr/bin:/bin`,
      NODE_OPTIONS: `--require=${IMAGE}/interop/distribution/kubernetes/pod-address.cjs`,
      TEST_POD_ADDRESS: this.address,
      KUBERNETES_SERVICE_HOST: '127.0.0.1',
      KUBERNETES_SERVICE_PORT: String(this.#plane.port),
    };
    for (const { name, value = '', valueFrom: { fieldRef, secretKeyRef: ref } = {} } of variables) {
      const text = ref && (await this.#secret(ref.name, [ref.key]))[ref.key];
      env[name] = text ?? fields[fieldRef?.fieldPath ?? ''] ?? expanded(value, env);
    }
    return env;
  }
}

function expanded(text: string, env: Files): string {
  return text.replaceAll(/\$\$|\$\((\w+)\)/g, (all, name?: string) =>
    name === undefined ? '$' : (env[name] ?? all),
  );
}
