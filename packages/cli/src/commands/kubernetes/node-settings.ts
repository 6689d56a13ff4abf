/** The settings of a pod's node: the chart's defaults, the user's, and those that follow from the pod. */
import { CommandFailure } from '../../process/failure.ts';
import {
  type ClusterSpec,
  COMBINED_VOTERS,
  controllerPod,
  ordinals,
  type Pod,
  ports,
} from './cluster-spec.ts';
import { nodeSecurity, protocolOf, type Settings } from './security.ts';

/** What Kubernetes knows about the place of a broker. */
export interface Placement {
  readonly rack?: string | undefined;
  /** `host:port` */
  readonly externalAddress?: string | undefined;
}

export const VOLUME = '/var/lib/odradek';
/** Not the volume itself, which may have `lost+found`. */
export const DATA_DIRECTORY: string = `${VOLUME}/data`;

/** Settings that would undo what the pods do by themselves. */
const unsupported = [
  'broker.id',
  'controller.quorum.voters',
  'controller.quorum.auto.join.enable',
  'log.dir',
  'metadata.log.dir',
  'num.processes',
  'security.inter.broker.protocol',
];

/** All pods get the same settings, and a broker would warn about these. */
const ofControllers = ['default.replication.factor', 'num.partitions'];

export function nodeSettings(spec: ClusterSpec, pod: Pod, placement: Placement): Settings {
  const own = { ...identityOf(spec, pod), ...listenersOf(spec, pod, placement) };
  const security = nodeSecurity(spec);
  if (placement.rack !== undefined) own['broker.rack'] = placement.rack;
  const refused = Object.keys(spec.config).filter(
    (name) =>
      name !== 'super.users' && (name in own || name in security || unsupported.includes(name)),
  );
  if (refused.length > 0) {
    throw new CommandFailure(
      `the chart manages these settings itself: ${refused.join(', ')}`,
      "Remove them from the chart's value config.",
    );
  }
  const defaults = spec.hasAuth ? { 'sasl.enabled.mechanisms': 'SCRAM-SHA-512,SCRAM-SHA-256' } : {};
  const config = Object.entries(spec.config).filter(
    ([name]) => pod.isController || !ofControllers.includes(name),
  );
  return { ...defaults, ...Object.fromEntries(config), ...own, ...security };
}

export function rolesOf({ isBroker, isController }: Pod): string {
  return [...(isBroker ? ['broker'] : []), ...(isController ? ['controller'] : [])].join();
}

function identityOf(spec: ClusterSpec, pod: Pod): Settings {
  // Without one of the first three, even five voters would have no majority.
  const controllers = ordinals(COMBINED_VOTERS).map((ordinal) => controllerPod(spec, ordinal).host);
  return {
    'node.id': String(pod.nodeId),
    'process.roles': rolesOf(pod),
    'log.dirs': DATA_DIRECTORY,
    'controller.quorum.bootstrap.servers': controllers
      .map((host) => `${host}:${ports.controller}`)
      .join(),
  };
}

function listenersOf(spec: ClusterSpec, pod: Pod, { externalAddress }: Placement): Settings {
  const names = ['clients', 'internal', 'external', 'controller'] as const;
  const isOpen = {
    clients: pod.isBroker,
    internal: pod.isBroker,
    external: externalAddress !== undefined,
    controller: pod.isController,
  };
  const listed = (addressOf: (name: (typeof names)[number]) => string): string =>
    names
      .filter((name) => isOpen[name])
      .map((name) => `${name.toUpperCase()}://${addressOf(name)}`)
      .join();
  const scheme = spec.hasTls ? 'https' : 'http';
  return {
    listeners: listed((name) => `:${ports[name]}`),
    'advertised.listeners': listed((name) =>
      name === 'external' ? (externalAddress ?? '') : `${pod.host}:${ports[name]}`,
    ),
    'listener.security.protocol.map': names
      .map((name) => `${name.toUpperCase()}:${protocolOf(spec)}`)
      .join(),
    'controller.listener.names': 'CONTROLLER',
    // Controllers too, which probe the brokers and read their logs' ends.
    'inter.broker.listener.name': 'INTERNAL',
    'metrics.http.listener': `http://:${ports.metrics}`,
    ...(pod.isBroker && {
      'http.security.listener.name': 'CLIENTS',
      ...(spec.hasConsole && { 'console.listener': `${scheme}://:${ports.console}` }),
      ...(spec.hasSql && { 'sql.listener': `${scheme}://:${ports.sql}` }),
      ...(spec.hasGateway && {
        'gateway.listener': `${scheme}://:${ports.gateway}`,
        // The chart has refused a cluster without logins, unless its user has allowed that.
        'gateway.anonymous.enable': String(!spec.hasAuth),
      }),
      ...(spec.hasSchemaRegistry && {
        'schema.registry.listener': `${scheme}://:${ports.schemaRegistry}`,
      }),
    }),
  };
}
