/** What an operator sees of sick Odradek nodes: the doctor, the metric, `/readyz` and the logs. */
import { join } from 'node:path';
import type { NodeCluster } from '../../harness/brokers/cluster.ts';
import { type BrokerNode, scripts } from '../../harness/brokers/nodes.ts';
import { run } from '../../harness/programs/command.ts';

export const METRICS_PORT = 9404;
const HTTP_TIMEOUT_MS = 10_000;

interface Finding {
  readonly problem: string;
  readonly affected: readonly string[];
  readonly codes?: readonly string[];
}

export async function doctorFindings(nodes: NodeCluster): Promise<readonly Finding[]> {
  const args = ['doctor', '--bootstrap-server', nodes.bootstrap, '--watch', '0', '--json'];
  const { stdout, stderr } = await run(join(scripts, 'odradek'), args);
  if (stdout === '') throw new Error(`the doctor has failed: ${stderr}`);
  return (JSON.parse(stdout) as { readonly findings: readonly Finding[] }).findings;
}

/** The samples of `odradek_broker_sick`, each as `BROKER CAUSE`. */
export async function sickInMetrics(node: BrokerNode): Promise<string[]> {
  const { text } = await get(node, '/metrics');
  const samples = text.matchAll(/^odradek_broker_sick\{.*broker="(\d+)".*cause="([^"]+)".* 1$/gm);
  return Array.from(samples, ([, broker, cause]) => `${broker} ${cause}`);
}

/** How often the node has dropped a follower from the in-sync replicas. */
export async function shrinkCount(node: BrokerNode): Promise<number> {
  const { text } = await get(node, '/metrics');
  return Number(/^kafka_server_replicamanager_isrshrinks_total\S* (\d+)$/m.exec(text)?.[1]);
}

export function readiness(node: BrokerNode): Promise<{ status: number; text: string }> {
  return get(node, '/readyz');
}

/** The lines of the logs that take another node for sick than `sickId`. */
export function falseAlarms(nodes: NodeCluster, sickId?: number): string[] {
  return nodes.nodes.flatMap((node, index) => {
    const verdicts = node.logLines(/a broker is sick/);
    return [
      ...verdicts.filter((line) => Number(/\bbroker\W{1,3}(\d+)/.exec(line)?.[1]) !== sickId),
      ...(index + 1 === sickId ? [] : node.logLines(/sends its clients away/)),
    ].map((line) => `node ${index + 1}: ${line}`);
  });
}

async function get(node: BrokerNode, path: string): Promise<{ status: number; text: string }> {
  const signal = AbortSignal.timeout(HTTP_TIMEOUT_MS);
  // A new connection each time, as the probes of Kubernetes use.
  const headers = { connection: 'close' };
  const response = await fetch(`http://${node.host}:${METRICS_PORT}${path}`, { signal, headers });
  return { status: response.status, text: await response.text() };
}
