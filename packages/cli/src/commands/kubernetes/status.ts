/**
 * The status port of a pod, which is open before its node starts and until it has stopped. The kubelet
 * probes it, and the other pods read the pod's state there.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { NoResponseError, sendHttp } from '@odradek/world/node/http';
import { type Pod, ports } from './cluster-spec.ts';

export interface PodState {
  readonly pod: string;
  /** `empty`: the volume is not formatted. `stopping` also covers the check whether it may stop. */
  phase: 'unknown' | 'empty' | 'starting' | 'running' | 'stopping';
  /** Between nodes. */
  readonly protocol: string;
  clusterId?: string;
  directoryId?: string;
  /** Why the pod is not ready. */
  notReady: string | undefined;
}

const TIMEOUT_MS = 3000;
const STATE_BYTES_MAX = 64 * 1024;
const CONNECTIONS_MAX = 1024;

export async function serveStatus(state: Readonly<PodState>): Promise<void> {
  const server = createServer((request, response) => {
    const [status, text] = responseTo(request.url, state);
    response.writeHead(status, { 'content-type': 'text/plain', connection: 'close' });
    response.end(`${text}\n`);
  });
  server.maxConnections = CONNECTIONS_MAX;
  await once(server.listen(ports.status).unref(), 'listening');
}

/** Undefined if the pod does not respond. */
export async function stateOf({ name, host }: Pod): Promise<Readonly<PodState> | undefined> {
  try {
    const how = { timeoutMs: TIMEOUT_MS, bytesMax: STATE_BYTES_MAX, connection: 'new' } as const;
    const { body } = await sendHttp(`http://${host}:${ports.status}/state`, how);
    const state: PodState | null = JSON.parse(String(body));
    // DNS may still have an address that another pod has got.
    return state?.pod === name ? state : undefined;
  } catch (error) {
    if (error instanceof NoResponseError || error instanceof SyntaxError) return undefined;
    throw error;
  }
}

function responseTo(path: string | undefined, state: Readonly<PodState>): [number, string] {
  const hasStarted = state.phase === 'running' || state.phase === 'stopping';
  switch (path) {
    case '/state':
      return [200, JSON.stringify(state)];
    case '/healthz':
      return hasStarted ? [200, 'ok'] : [503, state.notReady ?? 'starting'];
    case '/readyz':
      return state.notReady === undefined ? [200, 'ok'] : [503, state.notReady];
    default:
      return [404, '/healthz, /readyz or /state'];
  }
}
