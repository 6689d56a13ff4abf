/** Checks that the doctor and the metrics name a sick node and the cause, and no other node. */
import { Client } from '@odradek/client/any-world';
import { diagnose, type Finding } from '@odradek/monitoring';
import { Violation } from '../checkers/violation.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { SimulatedNode } from '../cluster/node.ts';
import type { SimulatedWorld } from '../machine/machine.ts';
import type { Course, Sickness } from './sicknesses.ts';

/** A node that answers nobody cannot be told from a dead one. */
const SILENT = 'BrokerDown';
const UNREACHABLE = 'BrokerUnreachable';
/** A process that is stalled for most of the time cannot tell why. */
const OF_STANDSTILL = [SILENT, 'no-connection'];
const OF_NETWORK = ['no-connection', 'no-controller', 'slow-network', SILENT];

const causes: Readonly<Record<Sickness, readonly string[]>> = {
  'cut link': ['no-connection', 'no-controller', SILENT],
  'cut port': ['no-connection', 'no-controller'],
  'cut clients': [UNREACHABLE],
  'lossy link': OF_NETWORK,
  'slow link': OF_NETWORK,
  'narrow link': OF_NETWORK,
  'slow disk': ['slow-disk', ...OF_STANDSTILL],
  'hanging disk': [SILENT],
  'hanging syncs': ['slow-disk', SILENT],
  'starved processor': ['slow-processor', ...OF_STANDSTILL],
  'no descriptors': ['no-descriptors'],
  'wrong clock': ['wrong-clock'],
  'jumping clock': ['wrong-clock'],
};

interface Named {
  readonly broker: number;
  readonly cause: string;
}

export class Naming {
  readonly #cluster: Cluster;
  readonly #world: SimulatedWorld;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#world = cluster.client('doctor');
  }

  /** As `odradek doctor` does, with new connections. */
  async findings(): Promise<readonly Finding[]> {
    const { bootstrapServers } = this.#cluster;
    const client = new Client(this.#world, { bootstrapServers, clientId: 'odradek-cli' });
    try {
      return (await diagnose(client.admin(), { clock: this.#world.clock })).findings;
    } finally {
      await client.close();
    }
  }

  /** What the alerts `BrokerSick` and `BrokerDown` fire for. */
  alerts(): Named[] {
    const running = this.#cluster.nodes.flatMap(({ insides }) => insides ?? []);
    const sick = running
      .flatMap(({ metrics }) => [...metrics.named(new Set(['odradek_broker_sick']))])
      .flatMap(({ samples }) => [...samples()])
      .map(({ labels = {} }) => ({
        broker: Number(labels['broker']),
        cause: `${labels['cause']}`,
      }));
    const down = running
      .filter(({ metadata }) => metadata.isActiveController)
      .flatMap(({ metadata }) => [...metadata.state.brokers.values()])
      .filter(({ fenced }) => fenced)
      .map(({ id }) => ({ broker: id, cause: SILENT }));
    return [...sick, ...down];
  }

  async check(node: SimulatedNode, sickness: Sickness, course: Course): Promise<void> {
    const { onlyPeer, isHarmless = false } = course;
    const isAffected = ({ broker }: Named): boolean => [node.id, onlyPeer?.id].includes(broker);
    const alerts = this.alerts();
    const findings = await this.findings();
    for (const [who, all] of [
      ['an alert', alerts],
      ['the doctor', findings.flatMap(namedIn)],
    ] as const) {
      // No node can see that, so no metric has it.
      if (sickness === 'cut clients' && all.length === 0 && who === 'an alert') continue;
      const isRight = all.some((each) => isAffected(each) && causes[sickness].includes(each.cause));
      if ((isRight || isHarmless) && all.every(isAffected)) continue;
      const detail = `${JSON.stringify(all)}; the doctor finds ${printedFindings(findings)}`;
      throw new Violation(`${who} names the sick node and the cause, and no other node`, detail);
    }
  }
}

export function printedFindings(findings: readonly Finding[]): string {
  return (
    findings.map(({ problem, affected }) => `${problem}: ${affected.join()}`).join('; ') ||
    'nothing'
  );
}

function namedIn({ problem, affected }: Finding): Named[] {
  if (![SILENT, UNREACHABLE, 'BrokerSick'].includes(problem)) return [];
  return affected.map((text) => ({
    broker: Number(/^broker (\d+)/.exec(text)?.[1]),
    cause: /\[([a-z-]+)\]/.exec(text)?.[1] ?? problem,
  }));
}
