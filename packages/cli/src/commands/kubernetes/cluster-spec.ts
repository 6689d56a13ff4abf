/** What the Helm chart tells a pod about its cluster, and the names and ports that follow from it. */
import { CommandFailure } from '../../process/failure.ts';

/** The JSON in `ODRADEK_CLUSTER`. It has no counts, so that scaling restarts no pod. */
export interface ClusterSpec {
  readonly format: number;
  /** Of the brokers' StatefulSet, and the start of all other names. */
  readonly name: string;
  readonly namespace: string;
  readonly clusterDomain: string;
  readonly hasSeparateControllers: boolean;
  readonly hasTls: boolean;
  readonly hasAuth: boolean;
  /** The label of a Kubernetes node whose value is `broker.rack`; empty for none. */
  readonly rackLabel: string;
  /** `host` may contain `{ordinal}`. If it is empty, Kubernetes is asked. */
  readonly external: { readonly type: 'LoadBalancer' | 'NodePort'; readonly host: string } | null;
  readonly hasSchemaRegistry: boolean;
  readonly hasConsole: boolean;
  /** The charts of earlier releases leave these two out. */
  readonly hasSql?: boolean;
  readonly hasGateway?: boolean;
  readonly hasConnect: boolean;
  readonly logFormat: 'text' | 'json';
  /** The user's settings of the node. */
  readonly config: Readonly<Record<string, string>>;
}

export interface Pod {
  readonly name: string;
  readonly statefulSet: string;
  readonly ordinal: number;
  readonly nodeId: number;
  readonly host: string;
  readonly isBroker: boolean;
  readonly isController: boolean;
}

export const ports = {
  console: 8080,
  schemaRegistry: 8081,
  gateway: 8082,
  connect: 8083,
  sql: 8432,
  internal: 9091,
  clients: 9092,
  controller: 9093,
  external: 9094,
  metrics: 9404,
  status: 9405,
} as const;

/** Without separate controllers, so many of the first brokers are voters. */
export const COMBINED_VOTERS = 3;
const FIRST_CONTROLLER_ID = 9000;
const FORMAT = 1;

export function readClusterSpec(): ClusterSpec {
  const spec: ClusterSpec = JSON.parse(variable('ODRADEK_CLUSTER'));
  // In YAML, numbers and booleans have no quotes.
  const config = Object.entries<unknown>(spec.config).map(([name, value]) => [name, String(value)]);
  if (spec.format === FORMAT) return { ...spec, config: Object.fromEntries(config) };
  throw new CommandFailure(
    `the chart describes the cluster in format ${spec.format}, and this image reads format ${FORMAT}`,
    'Use the chart and the image of the same release.',
  );
}

/** One of the variables that the chart sets. */
export function variable(name: string): string {
  const value = process.env[name] ?? '';
  if (value !== '') return value;
  throw new CommandFailure(
    `the variable ${name} is not set`,
    'This command runs in the pods of the Helm chart: see docs/deploy/kubernetes.md.',
  );
}

export function brokerPod(spec: ClusterSpec, ordinal: number): Pod {
  const isController = !spec.hasSeparateControllers && ordinal < COMBINED_VOTERS;
  return { ...placeOf(spec, spec.name, ordinal), nodeId: ordinal, isBroker: true, isController };
}

/** The pod of a voter, which is also a broker unless the controllers are separate. */
export function controllerPod(spec: ClusterSpec, ordinal: number): Pod {
  if (!spec.hasSeparateControllers) return brokerPod(spec, ordinal);
  const place = placeOf(spec, `${spec.name}-controller`, ordinal);
  return { ...place, nodeId: FIRST_CONTROLLER_ID + ordinal, isBroker: false, isController: true };
}

export function podOfNode(spec: ClusterSpec, nodeId: number): Pod {
  return nodeId < FIRST_CONTROLLER_ID
    ? brokerPod(spec, nodeId)
    : controllerPod(spec, nodeId - FIRST_CONTROLLER_ID);
}

export function podNamed(spec: ClusterSpec, name: string): Pod {
  const ordinal = Number(name.slice(name.lastIndexOf('-') + 1));
  const pod = [brokerPod(spec, ordinal), controllerPod(spec, ordinal)].find(
    (each) => each.name === name,
  );
  if (pod === undefined) throw new CommandFailure(`${name} is not a node's pod of ${spec.name}`);
  return pod;
}

export function serviceHost({ namespace, clusterDomain }: ClusterSpec, service: string): string {
  return `${service}.${namespace}.svc.${clusterDomain}`;
}

export function ordinals(count: number): number[] {
  return Array.from({ length: count }, (_, ordinal) => ordinal);
}

function placeOf(spec: ClusterSpec, statefulSet: string, ordinal: number) {
  const name = `${statefulSet}-${ordinal}`;
  return { name, statefulSet, ordinal, host: `${name}.${serviceHost(spec, `${spec.name}-pods`)}` };
}
