/**
 * A private network of Linux namespaces: one for each node, one for the clients, and one for the
 * bridge between them. No interface or route leads out of it.
 */
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { run, runOrThrow } from '../../harness/programs/command.ts';
import { installed, NotInstalled } from '../../harness/programs/servers.ts';

export const NODE_IDS: readonly number[] = [1, 2, 3];
/** The clients' machine has a number like those of the nodes. */
export const CLIENTS = 100;
export const BRIDGE = 'lan';
const PARTIES = [...NODE_IDS, CLIENTS];

/** From the range that RFC 5737 reserves for examples. */
export function addressOf(party: number): string {
  return `192.0.2.${party}`;
}

/** The bridge's end of the cable to a party. */
export function portOf(party: number): string {
  return `port${party}`;
}

export class Network {
  /** All its namespaces begin with this. */
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }

  namespaceOf(place: number | 'switch'): string {
    return `${this.name}-${place}`;
  }

  /** The words before a command that is to run there. */
  launcher(place: number | 'switch'): readonly [string, ...string[]] {
    return [installed('ip'), 'netns', 'exec', this.namespaceOf(place)];
  }

  /** Runs commands of `ip`. */
  async configure(place: number | 'switch', ...commands: readonly string[]): Promise<void> {
    for (const command of commands)
      await runOrThrow(installed('ip'), ['-n', this.namespaceOf(place), ...command.split(' ')]);
  }

  /**
   * Drops the packets that match one of these expressions of nftables. That happens on the bridge,
   * because a sender learns at once of a packet that its own firewall drops.
   */
  async drop(...matches: readonly string[]): Promise<AsyncDisposable> {
    const [ip, ...args] = this.launcher('switch');
    const nft = async (script: string): Promise<void> => {
      await runOrThrow(ip, [...args, installed('nft'), script]);
    };
    const rules = matches.map((match) => `${match} drop;`).join(' ');
    const chain = `chain passing { type filter hook forward priority 0; ${rules} }`;
    await nft(`table bridge faults { ${chain}; }`);
    return { [Symbol.asyncDispose]: () => nft('delete table bridge faults') };
  }
}

/** Its namespaces and their processes are removed at its disposal, or at the end of this process. */
export async function openNetwork(): Promise<Network & Disposable> {
  const network = new Network(`odradek-${randomBytes(4).toString('hex')}`);
  const made: string[] = [];
  const close = (): void => {
    process.off('exit', close);
    for (const namespace of made.splice(0)) remove(namespace);
  };
  // First, so that no node still writes to a temporary folder while that is deleted.
  process.prependListener('exit', close);
  try {
    for (const place of ['switch' as const, ...PARTIES]) {
      const namespace = network.namespaceOf(place);
      made.unshift(namespace);
      const { status, stderr } = await run(installed('ip'), ['netns', 'add', namespace]);
      if (status !== 0) throw new NotInstalled(`network namespaces need root: ${stderr.trim()}`);
    }
    await connect(network);
  } catch (error) {
    close();
    throw error;
  }
  return Object.assign(network, { [Symbol.dispose]: close });
}

async function connect(network: Network): Promise<void> {
  await network.configure('switch', `link add name ${BRIDGE} up type bridge`);
  for (const party of PARTIES) {
    const peer = `peer name eth0 netns ${network.namespaceOf(party)}`;
    const cable = `link add name ${portOf(party)} up master ${BRIDGE} type veth ${peer}`;
    await network.configure('switch', cable);
    const address = `address add ${addressOf(party)}/24 dev eth0`;
    await network.configure(party, address, 'link set eth0 up', 'link set lo up');
  }
}

/** Synchronous, for the end of the process. A namespace lives on as long as a process is in it. */
function remove(namespace: string): void {
  const ip = installed('ip');
  const { stdout } = spawnSync(ip, ['netns', 'pids', namespace], { encoding: 'utf8' });
  for (const pid of stdout.match(/\d+/g) ?? []) {
    try {
      process.kill(Number(pid), 'SIGKILL');
    } catch {
      // It has ended meanwhile.
    }
  }
  spawnSync(ip, ['netns', 'delete', namespace]);
}
