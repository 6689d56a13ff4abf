/**
 * Starts a single broker process, Odradek or Apache Kafka, with the same settings, so that tests
 * and benchmarks can treat both alike.
 *
 * Both are formatted and started with the scripts that have Kafka's names.
 */
import type { ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { delimiter, dirname, join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { temporaryFolder } from '../programs/cache.ts';
import { ended, killGroup, runOrThrow, startInBackground } from '../programs/command.ts';
import { apacheClassPath, quickJava, runJava } from '../programs/java.ts';
import { freePort } from '../programs/ports.ts';
import {
  type NodePlace,
  type Properties,
  propertiesText,
  singleNodeProperties,
} from '../programs/properties.ts';

export type NodeKind = 'odradek' | 'apache';

export interface NodeOptions {
  readonly kind: NodeKind;
  /** Settings that are added to `singleNodeProperties` or replace them. */
  readonly properties?: Properties;
  /** The folder for settings, log and data; by default, a temporary one. */
  readonly folder?: string;
  /** Further variables for our node. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Further flags for Java. */
  readonly javaFlags?: readonly string[];
  /** The jars of another release of Apache Kafka. */
  readonly classPath?: string;
  /** Further flags for formatting. */
  readonly formatFlags?: readonly string[];
  /** The ports of a stopped node, which this one replaces. */
  readonly ports?: Pick<NodePlace, 'port' | 'controllerPort'>;
}

/** Our scripts with Kafka's names, or those of another installation. */
export const scripts: string = resolve(
  process.env['ODRADEK_BIN'] ?? join(import.meta.dirname, '../../../bin'),
);
export const LOOPBACK = '127.0.0.1';
/** Long enough for thousands of partitions after a kill on a busy machine. */
const START_TIMEOUT_MS = 180_000;
const STOP_TIMEOUT_MS = 120_000;
/** Java takes seconds to start, and frequent polling would slow it down. */
const pollMs = { odradek: 10, apache: 50 } as const;

/** The flags of Apache's kafka-server-start.sh. */
const apacheServerFlags = [
  ...['-Xmx1G', '-Xms1G', '-server', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20'],
  ...['-XX:InitiatingHeapOccupancyPercent=35', '-XX:+ExplicitGCInvokesConcurrent'],
  ...['-Djava.awt.headless=true', '-Dorg.slf4j.simpleLogger.defaultLogLevel=info'],
];

/**
 * Java's flags for Apache's broker. Benchmarks use the defaults of users, and tests those for a
 * fast start.
 */
export const brokerJava: { flags: () => readonly string[] } = { flags: () => apacheServerFlags };

/** Formats a new data directory, and starts a node. Resolves when it is ready. */
export async function startNode(options: NodeOptions): Promise<BrokerNode> {
  const folder = options.folder ?? temporaryFolder(options.kind);
  mkdirSync(folder, { recursive: true });
  const dataDirectory = join(folder, 'data');
  const ports = options.ports ?? { port: await freePort(), controllerPort: await freePort() };
  const place = { ...ports, dataDirectory };
  const configuration = join(folder, 'server.properties');
  writeFileSync(
    configuration,
    propertiesText(singleNodeProperties(place, options.properties ?? {})),
  );
  const { javaFlags = [], classPath } = options;
  const at = { ...place, folder, configuration, javaFlags, classPath };
  const node = new BrokerNode(options.kind, at);
  node.environment = options.environment ?? {};
  if (!existsSync(join(dataDirectory, 'meta.properties')))
    await node.format(...(options.formatFlags ?? []));
  await node.start();
  return node;
}

/** A running node; see `startNode`. */
export class BrokerNode {
  readonly kind: NodeKind;
  readonly host: string;
  readonly port: number;
  /** For other brokers. */
  readonly innerPort: number;
  readonly controllerPort: number;
  readonly bootstrap: string;
  readonly folder: string;
  readonly dataDirectory: string;
  readonly logFile: string;
  /** Further variables for our node, from its next start on. */
  environment: Readonly<Record<string, string>> = {};
  /** The scripts of the release of Odradek that it runs, from its next start on. */
  scripts: string;
  /** A command that replaces itself with the node, such as `prlimit`, from its next start on. */
  launcher: readonly string[] = [];
  readonly #configuration: string;
  readonly #javaFlags: readonly string[];
  readonly #formatFlags: readonly string[];
  readonly #classPath: string | undefined;
  #child: ChildProcess | undefined;

  constructor(
    kind: NodeKind,
    at: NodePlace & {
      readonly host?: string;
      readonly innerPort?: number;
      readonly folder: string;
      readonly configuration: string;
      readonly javaFlags: readonly string[];
      readonly classPath?: string | undefined;
      /** The scripts of another release of Odradek. */
      readonly scripts?: string | undefined;
      /** Flags for formatting a new directory; by default, with a new cluster id. */
      readonly formatFlags?: readonly string[];
    },
  ) {
    this.kind = kind;
    this.host = at.host ?? LOOPBACK;
    this.port = at.port;
    this.innerPort = at.innerPort ?? at.port;
    this.controllerPort = at.controllerPort;
    this.bootstrap = `${this.host}:${at.port}`;
    this.folder = at.folder;
    this.dataDirectory = at.dataDirectory;
    this.logFile = join(at.folder, 'server.log');
    this.#configuration = at.configuration;
    this.#javaFlags = at.javaFlags;
    this.scripts = at.scripts ?? scripts;
    this.#classPath = kind === 'apache' ? at.classPath : undefined;
    this.#formatFlags = at.formatFlags ?? ['--standalone', '-t', randomClusterId()];
  }

  get isRunning(): boolean {
    return this.#child?.pid !== undefined;
  }

  get pid(): number {
    const pid = this.#child?.pid;
    if (pid === undefined) throw new Error(`${this.kind} is not running`);
    return pid;
  }

  async format(...flags: string[]): Promise<void> {
    const args = ['format', ...this.#formatFlags, ...flags, '-c', this.#configuration];
    const tool = 'kafka.tools.StorageTool';
    if (this.#classPath !== undefined) {
      // The shared JVM works only with the jars that it was compiled for.
      await runOrThrow('java', [...quickJava(), '-cp', this.#classPath, tool, ...args]);
    } else if (this.kind === 'apache') {
      const { status, stderr } = await runJava(tool, args);
      if (status !== 0) throw new Error(`formatting ended with ${status}: ${stderr}`);
    } else {
      await runOrThrow(join(this.scripts, 'kafka-storage.sh'), args, { env: withOurNode() });
    }
  }

  /** Starts the process, and waits until it answers. */
  async start(): Promise<void> {
    const { command, args, env } = await this.#startCommand();
    const [program = command, ...rest] = [...this.launcher, command, ...args];
    const child = startInBackground(program, rest, { logFile: this.logFile, env });
    this.#child = child;
    const giveUpMs = performance.now() + START_TIMEOUT_MS;
    while (!(await listens(this.port, this.host))) {
      const dead = child.exitCode !== null || child.signalCode !== null || child.pid === undefined;
      if (dead || performance.now() > giveUpMs) {
        killGroup(child, 'SIGKILL');
        const why = dead ? 'ended at once' : `did not listen within ${START_TIMEOUT_MS} ms`;
        throw new Error(`${this.kind} ${why}: ${this.logTail()}`);
      }
      await delay(pollMs[this.kind]);
    }
  }

  /** Kills it with SIGKILL. */
  async kill9(): Promise<void> {
    const child = this.#take();
    killGroup(child, 'SIGKILL');
    await ended(child);
  }

  /** Stops it with SIGTERM, and returns its exit status. Throws if it does not stop in time. */
  async stop(): Promise<number> {
    const child = this.#take();
    killGroup(child, 'SIGTERM');
    const late = AbortSignal.timeout(STOP_TIMEOUT_MS);
    const status = await Promise.race([ended(child), aborted(late)]);
    if (status === undefined) {
      killGroup(child, 'SIGKILL');
      throw new Error(`${this.kind} did not stop within ${STOP_TIMEOUT_MS} ms: ${this.logTail()}`);
    }
    return status;
  }

  /** Pauses or resumes the process. */
  freeze(): void {
    process.kill(-this.pid, 'SIGSTOP');
  }

  thaw(): void {
    process.kill(-this.pid, 'SIGCONT');
  }

  /** Starts it again with the same port and data. */
  async restart(): Promise<void> {
    if (this.#child !== undefined) await this.stop();
    await this.start();
  }

  logTail(): string {
    return existsSync(this.logFile) ? readFileSync(this.logFile, 'utf8').slice(-2000) : '';
  }

  logLines(pattern: RegExp): readonly string[] {
    const text = existsSync(this.logFile) ? readFileSync(this.logFile, 'utf8') : '';
    return text.split('\n').filter((line) => pattern.test(line));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#child !== undefined) await this.kill9();
  }

  #take(): ChildProcess {
    const child = this.#child;
    if (child === undefined) throw new Error(`${this.kind} is not running`);
    this.#child = undefined;
    return child;
  }

  async #startCommand(): Promise<{
    readonly command: string;
    readonly args: readonly string[];
    readonly env: Readonly<Record<string, string>>;
  }> {
    if (this.kind === 'odradek') {
      const command = join(this.scripts, 'kafka-server-start.sh');
      return {
        command,
        args: [this.#configuration],
        env: { ...withOurNode(), ...this.environment },
      };
    }
    const classPath = this.#classPath ?? (await apacheClassPath());
    const args = [...brokerJava.flags(), ...this.#javaFlags, '-cp', classPath];
    return { command: 'java', args: [...args, 'kafka.Kafka', this.#configuration], env: {} };
  }
}

/** A random id for a cluster or directory. */
export function randomClusterId(): string {
  const id = randomBytes(16);
  // A leading '-' would look like an option.
  id[0] = 0;
  return id.toString('base64url');
}

/** Puts this process's `node` on the path for the scripts. */
function withOurNode(): Record<string, string> {
  return { PATH: dirname(process.execPath) + delimiter + (process.env['PATH'] ?? '') };
}

/** Whether a connection to this port is accepted. */
export function listens(port: number, host: string = LOOPBACK): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const socket = connect({ host, port });
  socket.once('connect', () => {
    socket.destroy();
    resolve(true);
  });
  socket.once('error', () => resolve(false));
  return promise;
}

function aborted(signal: AbortSignal): Promise<undefined> {
  const { promise, resolve } = Promise.withResolvers<undefined>();
  signal.addEventListener('abort', () => resolve(undefined), { once: true });
  return promise;
}
