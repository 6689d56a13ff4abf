/** What the kubelet does for one pod: starts and restarts its container, probes it, stops it, and reports its status. */
import type { ChildProcess } from 'node:child_process';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { sendHttp } from '@odradek/world/node/http';
import {
  type CommandResult,
  ended,
  killGroup,
  run,
  startInBackground,
} from '../../harness/programs/command.ts';
import type { ControlPlane } from './control-plane.ts';
import type { Network } from './network.ts';
import type { Container, Pod, Probe } from './objects.ts';
import { HOST_ADDRESS, Sandbox } from './sandbox.ts';

const TURN_MS = 200;
const RESTART_MS = 2000;
const SECRETS_MS = 3000;
const STATUS_PORT = 9405;
const STATE_MS_MAX = 30_000;

export class RunningPod {
  /** As last seen. */
  pod: Pod;
  isReady = false;
  /** No container is started while this is set, as on a machine that is down. */
  isHeld = false;
  restartCount = 0;
  readonly logFile: string;
  readonly #plane: ControlPlane;
  readonly #sandbox: Sandbox;
  readonly #path: string;
  #child: ChildProcess | undefined;
  #isGone = false;

  constructor(plane: ControlPlane, network: Network, pod: Pod) {
    const { namespace, name } = pod.metadata;
    this.pod = pod;
    this.#plane = plane;
    this.#sandbox = new Sandbox(plane, network, pod);
    this.#path = `/api/v1/namespaces/${namespace}/pods/${name}`;
    this.logFile = join(plane.folder, `${namespace}.${name}.log`);
    void this.#live();
  }

  get address(): string {
    return this.#sandbox.address;
  }

  async exec(command: readonly string[]): Promise<CommandResult> {
    const [program, ...args] = await this.#sandbox.commandLine(
      this.pod.spec.containers[0],
      command,
    );
    return run(program, args);
  }

  /** Asks the pod itself, since its readiness is only probed every few seconds. */
  async runsNode(): Promise<boolean> {
    const how = { timeoutMs: STATE_MS_MAX, connection: 'new' } as const;
    return sendHttp(`http://${this.address}:${STATUS_PORT}/state`, how).then(
      ({ body }) => JSON.parse(String(body)).phase !== 'starting',
      () => false,
    );
  }

  kill(): void {
    if (this.#child !== undefined) killGroup(this.#child, 'SIGKILL');
  }

  /** The pod no longer exists in the API. */
  remove(): void {
    this.#isGone = true;
    this.kill();
  }

  get #isDeleted(): boolean {
    return this.#isGone || this.pod.metadata.deletionTimestamp !== undefined;
  }

  async #live(): Promise<void> {
    const { spec, metadata, status } = this.pod;
    let hasEnded = status.phase !== 'Pending';
    while (!this.#isDeleted) {
      if (!hasEnded && !this.isHeld) {
        const code = await this.#runContainers().catch((error: unknown) => this.#note(error));
        hasEnded = code !== undefined && spec.restartPolicy === 'Never';
        await this.#report(false, hasEnded ? (code === 0 ? 'Succeeded' : 'Failed') : 'Running');
        if (!hasEnded && !this.#isDeleted) this.restartCount += 1;
      }
      for (let ms = 0; ms < RESTART_MS && !this.#isDeleted; ms += TURN_MS) await delay(TURN_MS);
    }
    if (!hasEnded) await this.#report(false, 'Succeeded');
    await this.#request('DELETE', '', {
      gracePeriodSeconds: 0,
      preconditions: { uid: metadata.uid },
    });
  }

  async #runContainers(): Promise<number> {
    const { initContainers = [], containers } = this.pod.spec;
    await this.#sandbox.mountVolumes();
    for (const container of [...initContainers, ...containers]) {
      const [program, ...args] = await this.#sandbox.commandLine(container);
      if (this.#isDeleted) return 0;
      const child = startInBackground(program, args, { logFile: this.logFile });
      this.#child = child;
      const isRunning = (): boolean => child.exitCode === null && child.signalCode === null;
      void this.#probe(container, isRunning);
      await this.#watch(isRunning);
      const code = await ended(child);
      this.#note(`the container ${container.name} ended with ${code}`);
      if (code !== 0) return code;
    }
    return 0;
  }

  async #watch(isRunning: () => boolean): Promise<void> {
    let hasSignal = false;
    let secretsMs = performance.now() + SECRETS_MS;
    for (; isRunning(); await delay(TURN_MS)) {
      const { deletionTimestamp } = this.pod.metadata;
      if (deletionTimestamp !== undefined) {
        hasSignal ||= this.#terminate();
        if (Date.now() > Date.parse(deletionTimestamp)) this.kill();
      } else if (performance.now() > secretsMs) {
        secretsMs = performance.now() + SECRETS_MS;
        await this.#sandbox.mountVolumes().catch((error: unknown) => this.#note(error));
      }
    }
  }

  /** Sends SIGTERM to process 1, and returns whether there was one. */
  #terminate(): boolean {
    const pid = this.#child?.pid;
    try {
      const first = Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10);
      return process.kill(first, 'SIGTERM');
    } catch {
      return false;
    }
  }

  async #probe(container: Container, isRunning: () => boolean): Promise<void> {
    const { startupProbe, livenessProbe, readinessProbe } = container;
    /** Calls `then` with each success, and with too many failures, until it returns false. */
    const repeat = async (
      probe: Probe | undefined,
      then: (isWell: boolean) => Promise<boolean>,
    ) => {
      for (
        let failures = 0;
        probe !== undefined && isRunning();
        await delay(probe.periodSeconds * 1000)
      ) {
        failures = (await this.#isWell(container, probe)) ? 0 : failures + 1;
        const isDecided = failures === 0 || failures >= probe.failureThreshold;
        if (isDecided && isRunning() && !(await then(failures === 0))) return;
      }
    };
    const restartUnless = (isWell: boolean): boolean => {
      if (isWell || this.#isDeleted) return true;
      this.#note('a probe has failed');
      this.kill();
      return false;
    };
    const isInit =
      this.pod.spec.initContainers?.some(({ name }) => name === container.name) === true;
    await this.#report(!isInit && readinessProbe === undefined, 'Running');
    await repeat(startupProbe, async (isWell) => restartUnless(isWell) && !isWell);
    void repeat(livenessProbe, async (isWell) => restartUnless(isWell));
    await repeat(readinessProbe, async (isWell) => {
      if (isWell !== this.isReady) await this.#report(isWell, 'Running');
      return true;
    });
  }

  #isWell({ ports = [] }: Container, { httpGet, timeoutSeconds }: Probe): Promise<boolean> {
    const port = ports.find(({ name }) => name === httpGet.port)?.containerPort;
    return sendHttp(`${httpGet.scheme}://${this.address}:${port}${httpGet.path}`, {
      timeoutMs: timeoutSeconds * 1000,
      serverCheck: { acceptsAnyCertificate: true },
      connection: 'new',
    }).then(
      ({ status }) => status < 400,
      () => false,
    );
  }

  async #report(isReady: boolean, phase: string): Promise<void> {
    this.isReady = isReady;
    const ready = {
      type: 'Ready',
      status: isReady ? 'True' : 'False',
      lastTransitionTime: new Date(),
    };
    const status = { phase, podIP: this.address, hostIP: HOST_ADDRESS, conditions: [ready] };
    await this.#request('PATCH', '/status', { metadata: { uid: this.pod.metadata.uid }, status });
  }

  /** It fails if the pod has been removed meanwhile. */
  async #request(method: string, path: string, content: object): Promise<void> {
    if (this.#isGone) return;
    await this.#plane
      .request(`${method} ${this.#path}${path}`, content)
      .catch((error: unknown) => this.#note(error));
  }

  #note(what: unknown): undefined {
    appendFileSync(this.logFile, `kubelet: ${String(what)}\n`);
  }
}
