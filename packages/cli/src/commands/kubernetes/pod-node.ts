/** The life of a node in a pod of the Helm chart, from an empty volume to its removal from the cluster. */
import { gatherSettings } from '@odradek/broker';
import { NodeWithServices } from '@odradek/server';
import { NodeReport, watchOpenFiles } from '@odradek/world/node';
import { openClient } from '../../connecting/client.ts';
import type { Context } from '../../process/context.ts';
import { CommandFailure } from '../../process/failure.ts';
import { fitIntoMemory, protectSettingsFiles, surroundings } from '../../starting/node-settings.ts';
import { failureOf } from '../../starting/start-failure.ts';
import { untilStopped } from '../../starting/until-stopped.ts';
import { KubernetesApi } from './api.ts';
import {
  COMBINED_VOTERS,
  controllerPod,
  ordinals,
  podNamed,
  readClusterSpec,
  variable,
} from './cluster-spec.ts';
import { join } from './joining.ts';
import { unregister } from './leaving.ts';
import { nodeSettings } from './node-settings.ts';
import { findPlacement } from './placement.ts';
import { NODE_PROFILE, propertiesText, writeProfiles } from './profile.ts';
import { protocolOf } from './security.ts';
import type { Site } from './site.ts';
import { type PodState, serveStatus, stateOf } from './status.ts';
import { untilMayStop } from './termination.ts';
import { prepareVolume, readVolume } from './volume.ts';

/** Returns the exit status. */
export async function runPodNode(context: Context): Promise<number> {
  const { interruption, signal } = context;
  interruption.allowEnding(Number.POSITIVE_INFINITY);
  for (const each of ['SIGTERM', 'SIGINT']) process.on(each, () => undefined);
  const spec = readClusterSpec();
  const pod = podNamed(spec, variable('POD_NAME'));
  const state: PodState = {
    pod: pod.name,
    phase: 'unknown',
    protocol: protocolOf(spec),
    notReady: 'starting',
  };
  const report = new NodeReport({ format: spec.logFormat });
  const site = { spec, pod, state, report, api: new KubernetesApi(spec.namespace) };
  let node: NodeWithServices;
  try {
    node = await start(site, signal);
  } catch (error) {
    // Without the node nobody counts on this pod, and an update may be what repairs it.
    if (!signal.aborted) throw failureOf(error);
    report.info('stopped before it had started');
    setImmediate(() => process.exit(0));
    return 0;
  }
  state.phase = 'running';
  watchOpenFiles(report);
  report.info('Kafka Server started', {
    listening: node.listeningAddresses,
    advertised: node.bootstrapServers,
  });
  return serve(site, node, context);
}

async function start(
  site: Site & { readonly report: NodeReport },
  signal: AbortSignal,
): Promise<NodeWithServices> {
  const { spec, pod, state } = site;
  readVolume(site);
  await serveStatus(state);
  await checkOtherPods(site);
  writeProfiles(spec, { isNode: true });
  const settings = nodeSettings(spec, pod, await findPlacement(site, signal));
  await prepareVolume(site, settings, signal);
  state.notReady = 'its node is starting';
  const gathered = gatherSettings({
    file: propertiesText(settings),
    // For references to secrets. Variables such as KAFKA_NODE_ID are no settings here.
    environment: Object.fromEntries(
      Object.entries(process.env).filter(([name]) => !name.startsWith('KAFKA_')),
    ),
    readFile: surroundings.readFile,
  });
  protectSettingsFiles(gathered);
  fitIntoMemory(gathered, site.report);
  return NodeWithServices.start({
    settings: gathered,
    report: { format: spec.logFormat },
    signal,
  });
}

/** The node itself would only find that its controllers refuse it. */
async function checkOtherPods({ spec, pod, state }: Site): Promise<void> {
  const controllers = ordinals(COMBINED_VOTERS).map((ordinal) => controllerPod(spec, ordinal));
  const running = (await Promise.all(controllers.map(stateOf))).flatMap((each) =>
    each?.phase === 'running' ? each : [],
  );
  const [first] = running;
  if (first && state.clusterId && running.every(({ clusterId }) => clusterId !== state.clusterId)) {
    throw new CommandFailure(
      `the volume is of the cluster ${state.clusterId}, and ${first.pod} runs in ${first.clusterId}`,
      `If the volume is left from an earlier cluster, and its data is not needed: kubectl delete persistentvolumeclaim/data-${pod.name} pod/${pod.name}`,
    );
  }
  const other = running.find(({ protocol }) => protocol !== state.protocol);
  if (other === undefined) return;
  throw new CommandFailure(
    `${other.pod} uses ${other.protocol} between nodes, and this pod ${state.protocol}`,
    'A change of tls or auth needs a stop of all pods: set the value stopped to true, and then to false. Or roll the change back.',
  );
}

function serve(
  site: Site & { readonly report: NodeReport },
  node: NodeWithServices,
  context: Context,
): Promise<number> {
  const mayStop = new AbortController();
  let afterStop = async (): Promise<void> => undefined;
  const terminate = async (): Promise<void> => {
    const admin = openClient({ profile: NODE_PROFILE }).admin();
    const left = await untilMayStop(site, admin, context);
    afterStop = () => unregister(site, admin, left);
    mayStop.abort(context.signal.reason);
  };
  void join(site, context.signal).catch((error: unknown) => {
    if (!context.signal.aborted) throw error;
  });
  if (context.signal.aborted) void terminate();
  else context.signal.addEventListener('abort', () => void terminate());
  const nodes = {
    bootstrapServers: node.bootstrapServers,
    listeningAddresses: node.listeningAddresses,
    stop: () => node.stop().then(afterStop),
    set onFailure(handler: ((error: Error) => void) | undefined) {
      node.onFailure = handler;
    },
  };
  return untilStopped(nodes, site.report, mayStop.signal);
}
