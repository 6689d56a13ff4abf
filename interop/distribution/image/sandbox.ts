/**
 * Runs the image with bubblewrap, in place of a container engine: with its user, variables and
 * command, as process 1, on a read-only root.
 *
 * The containers of a `Network` share a private loopback interface, so they can use their usual
 * ports. Each has an address there, and finds the others by name.
 */
import type { ChildProcess } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { eventually } from '@odradek/world/testing';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import {
  type CommandResult,
  ended,
  killGroup,
  run,
  runOrThrow,
  startInBackground,
} from '../../harness/programs/command.ts';
import { installed } from '../../harness/programs/servers.ts';
import type { Image } from './build.ts';

interface ContainerSpec {
  /** One of the network's names, and the host name. */
  readonly name: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly command?: readonly string[];
  readonly userId?: number;
  /** Files and folders of this machine by their path in the container. */
  readonly mounts?: Readonly<Record<string, string>>;
  readonly isRootWritable?: boolean;
  /** Shown to the container as its limit, but not enforced. */
  readonly memoryBytes?: number;
}

/** An empty folder that any user can write. */
export function newVolume(): string {
  const folder = temporaryFolder('volume');
  chmodSync(folder, 0o777);
  return folder;
}

export class Network {
  readonly #image: Image;
  readonly #names: readonly (readonly string[])[];
  readonly #holder: ChildProcess;
  readonly #containers: Container[] = [];
  /** The command that runs a program of this machine in the network. */
  readonly enter: readonly string[];

  /** `names` has the names of each container. */
  static async open(image: Image, ...names: (string | readonly string[])[]): Promise<Network> {
    const logFile = join(temporaryFolder('network'), 'pid');
    const hold = ['--dev-bind', '/', '/', 'sh', '-c', 'echo $$; exec sleep infinity'];
    const holder = startInBackground(installed('bwrap'), ['--unshare-net', ...hold], { logFile });
    const pid = await eventually(async () => {
      const said = readFileSync(logFile, 'utf8');
      if (!/^\d+\n$/.test(said)) throw new Error(`bwrap has made no network: ${said}`);
      return said.trim();
    });
    const lists = names.map((each) => [each].flat());
    return new Network(image, lists, holder, pid);
  }

  private constructor(image: Image, names: string[][], holder: ChildProcess, pid: string) {
    this.#image = image;
    this.#names = names;
    this.#holder = holder;
    this.enter = ['nsenter', `--target=${pid}`, '--net'];
  }

  addressOf(name: string): string {
    return `127.20.0.${this.#names.findIndex((names) => names.includes(name)) + 1}`;
  }

  async start(spec: ContainerSpec): Promise<Container> {
    const { config } = this.#image;
    const folder = newVolume();
    const mounts = { ...spec.mounts };
    for (const path of Object.keys(config.Volumes)) mounts[path] ??= newVolume();
    if (spec.memoryBytes !== undefined) mounts['/sys/fs/cgroup'] = limitFiles(spec.memoryBytes);
    const root = await this.#rootOf(spec.name, join(folder, 'root'), mounts);
    const user = String(spec.userId ?? Number.parseInt(config.User, 10));
    const variables = [...config.Env, `HOSTNAME=${spec.name}`, ...this.#variablesOf(spec)];
    const [program = '', ...args] = [
      ...[...this.enter, 'setpriv', `--reuid=${user}`, `--regid=${user}`, '--clear-groups'],
      ...['env', '-i', ...variables, installed('bwrap')],
      ...[spec.isRootWritable === true ? '--bind' : '--ro-bind', root, '/'],
      ...['--proc', '/proc', '--dev', '/dev', '--chdir', config.WorkingDir],
      ...Object.entries(mounts)
        .toSorted(([a], [b]) => a.length - b.length)
        .flatMap(([path, source]) => ['--bind', source, path]),
      ...['--unshare-pid', '--as-pid-1', '--unshare-uts', '--hostname', spec.name],
      ...(spec.command ?? config.Cmd),
    ];
    const logFile = join(folder, 'log');
    const child = startInBackground(program, args, { logFile });
    const container = new Container(child, { logFile, user, variables, config });
    this.#containers.push(container);
    return container;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const container of this.#containers) await container.kill();
    killGroup(this.#holder, 'SIGKILL');
    await ended(this.#holder);
  }

  /** Several containers cannot all listen on all interfaces, so each gets its own address instead. */
  #variablesOf({ name, env = {} }: ContainerSpec): string[] {
    return Object.entries(env).map(([variable, value]) => {
      const listens = /^KAFKA_(CFG_)?(LISTENERS|\w+_LISTENER)$/.test(variable);
      if (!listens || this.#names.length === 1) return `${variable}=${value}`;
      return `${variable}=${value.replaceAll(/:\/\/(0\.0\.0\.0)?:/g, `://${name}:`)}`;
    });
  }

  async #rootOf(name: string, root: string, mounts: Record<string, string>): Promise<string> {
    await runOrThrow('cp', ['-al', this.#image.root, root]);
    // Scripts change files there, which must not be shared with the image.
    await runOrThrow('cp', ['-a', '--remove-destination', `${this.#image.root}/etc`, root]);
    const own = this.#names.length === 1 ? '127.0.0.1' : this.addressOf(name);
    const hosts = this.#names.map(
      (names) => `${this.addressOf(names[0] ?? '')} ${names.join(' ')}`,
    );
    writeFileSync(`${root}/etc/hosts`, [...hosts, `${own} localhost`, ''].join('\n'));
    for (const [path, source] of Object.entries(mounts)) {
      const isFolder = statSync(source).isDirectory();
      mkdirSync(isFolder ? root + path : dirname(root + path), { recursive: true });
      if (!existsSync(root + path)) writeFileSync(root + path, '');
    }
    return root;
  }
}

interface Running {
  readonly logFile: string;
  readonly user: string;
  readonly variables: readonly string[];
  readonly config: Image['config'];
}

export class Container {
  readonly #child: ChildProcess;
  readonly #running: Running;

  constructor(child: ChildProcess, running: Running) {
    this.#child = child;
    this.#running = running;
  }

  get log(): string {
    return readFileSync(this.#running.logFile, 'utf8');
  }

  /** Of process 1, as this machine sees it. */
  get pid(): number {
    const { pid } = this.#child;
    return Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10);
  }

  /** As `docker exec`. */
  exec(...command: readonly string[]): Promise<CommandResult> {
    const { user, variables } = this.#running;
    const enter = [`--target=${this.pid}`, '--mount', '--pid', '--uts', '--net', '--root', '--wd'];
    const as = [`--setuid=${user}`, `--setgid=${user}`];
    return run('nsenter', [...enter, ...as, '/usr/bin/env', '-i', ...variables, ...command]);
  }

  /** The output of a script that must succeed. */
  async shell(script: string): Promise<string> {
    const { status, stdout, stderr } = await this.exec('sh', '-ec', script);
    if (status === 0) return stdout;
    throw new Error(`${script} ended with ${status}: ${stderr}${stdout}\n${this.log.slice(-1000)}`);
  }

  health(): Promise<CommandResult> {
    return this.exec(...this.#running.config.Healthcheck.Test.slice(1));
  }

  /** Waits for a line of the log, and fails at once if the container ends without it. */
  async logs(line: RegExp): Promise<void> {
    const hasEnded = (): boolean => this.#child.exitCode !== null;
    await eventually(async () => {
      if (!hasEnded() && !line.test(this.log)) throw new Error(`no ${line} in ${this.log}`);
    });
    if (!line.test(this.log)) throw new Error(`the container has ended: ${this.log}`);
  }

  async healthy(): Promise<void> {
    await this.logs(/Transitioning from RECOVERY to RUNNING/);
    await eventually(async () => {
      const { status, stdout, stderr } = await this.health();
      if (status !== 0) throw new Error(`unhealthy: ${stdout}${stderr}\n${this.log}`);
    });
  }

  ended(): Promise<number> {
    return ended(this.#child);
  }

  /** As `docker stop`; resolves with the exit status. */
  stop(): Promise<number> {
    process.kill(this.pid, 'SIGTERM');
    return this.ended();
  }

  async kill(): Promise<void> {
    if (this.#child.exitCode === null) killGroup(this.#child, 'SIGKILL');
    await this.ended();
  }
}

/** The files of both versions of control groups. */
function limitFiles(bytes: number): string {
  const folder = newVolume();
  const own = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1] ?? '';
  for (const [group, names] of [
    ['memory', ['memory.limit_in_bytes', 'memory.soft_limit_in_bytes']],
    [own, ['memory.max', 'memory.high']],
  ] as const) {
    mkdirSync(join(folder, group), { recursive: true });
    for (const name of names) writeFileSync(join(folder, group, name), `${bytes}\n`);
  }
  return folder;
}
