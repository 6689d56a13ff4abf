/** One installation of the chart, named `kafka`, in a namespace with the restricted security level. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { eventually } from '@odradek/world/testing';
import { assertSameRecords, Load, TOPIC } from '../../faults/operations/load.ts';
import { installed, needed } from '../../harness/programs/servers.ts';
import { python } from '../../harness/programs/toolchains.ts';
import type { ControlPlane } from './control-plane.ts';
import type { Kubelet } from './kubelet.ts';
import type { RunningPod } from './running-pod.ts';

interface StatefulSet {
  readonly metadata: { readonly name: string; readonly generation: number };
  readonly spec: { readonly replicas: number };
  readonly status: Readonly<Record<string, number | undefined>>;
}

const CHART: string = resolve(import.meta.dirname, '../../../deploy/helm/odradek');
/** A rolling update of six pods, beside other suites. */
export const patience = { timeoutMs: 480_000, pauseMs: 500 };

export class Release {
  readonly #plane: ControlPlane;
  readonly #kubelet: Kubelet;
  readonly namespace: string;

  static async create(plane: ControlPlane, kubelet: Kubelet, namespace: string): Promise<Release> {
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    await plane.request('POST /api/v1/namespaces', { metadata: { name: namespace, labels } });
    return new Release(plane, kubelet, namespace);
  }

  private constructor(plane: ControlPlane, kubelet: Kubelet, namespace: string) {
    this.#plane = plane;
    this.#kubelet = kubelet;
    this.namespace = namespace;
  }

  get pods(): RunningPod[] {
    return this.#kubelet.podsIn(this.namespace);
  }

  pod(name: string): RunningPod {
    const found = this.pods.find(({ pod }) => pod.metadata.name === name);
    assert.ok(found, `there is no pod ${name}`);
    return found;
  }

  logOf(pod: string): string {
    return readFileSync(this.pod(pod).logFile, 'utf8');
  }

  file(name: string, text: string): string {
    const path = join(this.#plane.folder, `${this.namespace}-${name}`);
    writeFileSync(path, text);
    return path;
  }

  kubectl(words: string, ...more: readonly string[]): Promise<string> {
    return this.#plane.run('kubectl', `-n ${this.namespace} ${words}`, ...more);
  }

  helm(words: string, values?: object): Promise<string> {
    const more = values && [
      CHART,
      '-f',
      this.file('values.json', JSON.stringify({ image: 'odradek', ...values })),
    ];
    return this.#plane.run('helm', `-n ${this.namespace} ${words}`, ...(more ?? []));
  }

  /** Runs `odradek` as `kubectl exec kafka-0` would. */
  async odradek(words: string): Promise<string> {
    const { status, stdout, stderr } = await this.pod('kafka-0').exec([
      'odradek',
      ...words.split(' '),
    ]);
    assert.equal(status, 0, `odradek ${words}: ${stdout}${stderr}`);
    return stdout;
  }

  /** Waits until every StatefulSet has only ready pods of its current version. */
  async settled(): Promise<void> {
    const path = `/apis/apps/v1/namespaces/${this.namespace}/statefulsets`;
    await eventually(async () => {
      const { items } = await this.#plane.request<{ items: StatefulSet[] }>(`GET ${path}`);
      for (const { metadata, spec, status } of items) {
        assert.equal(status['observedGeneration'], metadata.generation);
        const counts = ['replicas', 'readyReplicas', 'updatedReplicas'].map(
          (name) => status[name] ?? 0,
        );
        assert.ok(
          counts.every((count) => count === spec.replicas),
          `${metadata.name}: ${counts.join()}`,
        );
      }
      assert.ok(this.pods.every(({ pod }) => pod.metadata.deletionTimestamp === undefined));
    }, patience).catch((cause: unknown) => {
      const logs = this.pods.map(
        ({ logFile }) => `${logFile}:\n${readFileSync(logFile, 'utf8').slice(-800)}`,
      );
      throw new Error(`${String(cause)}\n${logs.join('\n')}`, { cause });
    });
  }

  async applied(): Promise<void> {
    await this.kubectl('rollout status deployment/kafka-apply --timeout=8m');
  }

  /** Waits for a warning about the pod. */
  async warned(pod: string, text: RegExp): Promise<void> {
    const words = `get events --field-selector involvedObject.name=${pod},type=Warning`;
    await eventually(async () => assert.match(await this.kubectl(words), text), patience);
  }

  /** Runs `change` until all has settled, and checks that the other nodes of its set ran whenever one did not. */
  async oneAtATime(change: () => Promise<unknown>): Promise<void> {
    const nameOf = ({ pod }: RunningPod): string => pod.metadata.name;
    const names = this.pods.map(nameOf).filter((name) => /^kafka(-controller)?-\d+$/.test(name));
    const together = new Set<string>();
    const look = async (): Promise<void> => {
      const { pods } = this;
      const runs = await Promise.all(
        names
          .map((name) => pods.find((each) => nameOf(each) === name))
          .map(async (pod) => pod?.isReady === true || pod?.runsNode()),
      );
      const down = names.filter((_, index) => runs[index] !== true);
      for (const set of Map.groupBy(down, (name) => name.includes('controller')).values()) {
        if (set.length > 1) together.add(set.join(' and '));
      }
    };
    using _ = setInterval(() => void look(), 100);
    await change();
    await this.settled();
    assert.deepEqual([...together], []);
  }

  /** A command line whose program resolves names as a pod does. */
  inNetwork(...command: readonly string[]): [string, ...string[]] {
    return [
      installed('bwrap'),
      '--dev-bind',
      '/',
      '/',
      ...this.#kubelet.network.resolverMounts,
      ...command,
    ];
  }

  /** librdkafka's producers and a group. */
  async startLoad(bootstrap: string, settings: object = {}): Promise<Load> {
    const program = [
      needed(await python()),
      join(import.meta.dirname, '../../faults/operations/load.py'),
    ];
    // The addresses of pods change with every restart.
    const variable = `CLIENT_SETTINGS=${JSON.stringify({ ...settings, 'broker.address.ttl': 0 })}`;
    return new Load('librdkafka', this.inNetwork('env', variable, ...program), bootstrap);
  }

  async checkRecords(load: Load): Promise<void> {
    await load.finishWriting();
    await eventually(() => assertSameRecords(load.read, load.acknowledged));
    const read = await this.odradek(
      `consume ${TOPIC} --from-beginning --until-end --isolation read_committed`,
    );
    assertSameRecords(read.trim().split('\n'), load.acknowledged);
    await this.odradek('cluster verify');
  }
}
