/**
 * Stands in for the kubelets and the volume provisioner of six machines in three zones. Pods run as processes
 * on loopback addresses. Images, resource limits and network policies have no effect.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { ControlPlane } from './control-plane.ts';
import { Network } from './network.ts';
import type { Claim, Pod } from './objects.ts';
import { RunningPod } from './running-pod.ts';

const MACHINES = 6;
const ZONES = ['a', 'b', 'c'];
const TURN_MS = 300;

export class Kubelet implements AsyncDisposable {
  readonly network: Network;
  readonly #plane: ControlPlane;
  /** By their uids. */
  readonly #pods = new Map<string, RunningPod>();
  readonly #claims = new Set<string>();
  #isStopping = false;
  #running: Promise<void> = Promise.resolve();

  static async start(plane: ControlPlane): Promise<Kubelet> {
    for (let index = 0; index < MACHINES; index++) {
      const name = `machine-${index}`;
      const labels = {
        'kubernetes.io/hostname': name,
        'topology.kubernetes.io/zone': ZONES[index % ZONES.length],
      };
      const status = { allocatable: { cpu: '16', memory: '64Gi', pods: '100' } };
      await plane.request('POST /api/v1/nodes', { metadata: { name, labels }, status });
      await plane.request(`PATCH /api/v1/nodes/${name}`, { spec: { taints: null } });
    }
    const kubelet = new Kubelet(plane);
    kubelet.#running = kubelet.#run();
    return kubelet;
  }

  private constructor(plane: ControlPlane) {
    this.#plane = plane;
    this.network = new Network(plane);
  }

  podsIn(namespace: string): RunningPod[] {
    return [...this.#pods.values()].filter(({ pod }) => pod.metadata.namespace === namespace);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopping = true;
    await this.#running;
    for (const pod of this.#pods.values()) pod.remove();
    this.network[Symbol.dispose]();
  }

  async #run(): Promise<void> {
    for (; !this.#isStopping; await delay(TURN_MS)) {
      try {
        await this.#provision();
        await this.#syncPods();
        await this.network.update([...this.#pods.values()]);
      } catch (error) {
        // As in a real kubelet, the next turn repeats it.
        console.error(`kubelet: ${String(error)}`);
      }
    }
  }

  async #syncPods(): Promise<void> {
    const { items } = await this.#plane.request<{ items: Pod[] }>('GET /api/v1/pods');
    for (const [uid, running] of this.#pods) {
      if (items.some(({ metadata }) => metadata.uid === uid)) continue;
      running.remove();
      this.#pods.delete(uid);
    }
    for (const pod of items) {
      if (pod.spec.nodeName === undefined) continue;
      const running =
        this.#pods.get(pod.metadata.uid) ?? new RunningPod(this.#plane, this.network, pod);
      running.pod = pod;
      this.#pods.set(pod.metadata.uid, running);
    }
  }

  async #provision(): Promise<void> {
    const { items } = await this.#plane.request<{ items: Claim[] }>(
      'GET /api/v1/persistentvolumeclaims',
    );
    for (const {
      metadata: { name, namespace, uid },
      spec,
    } of items) {
      if (this.#claims.has(uid)) continue;
      await this.#plane.request('POST /api/v1/persistentvolumes', {
        metadata: { name: `volume-${uid}` },
        spec: {
          capacity: spec.resources.requests,
          accessModes: ['ReadWriteOnce'],
          hostPath: { path: `/${uid}` },
          claimRef: { name, namespace, uid },
        },
      });
      // Otherwise the claim is bound only at the controller's next look, in up to 15 seconds.
      const path = `/api/v1/namespaces/${namespace}/persistentvolumeclaims/${name}`;
      await this.#plane.request(`PATCH ${path}`, { spec: { volumeName: `volume-${uid}` } });
      this.#claims.add(uid);
    }
  }
}
