/** What the steps of a pod's life share, and how they wait: never without saying for what. */
import { setTimeout as pause } from 'node:timers/promises';
import { type Report, withJitter } from '@odradek/world';
import type { KubernetesApi } from './api.ts';
import type { ClusterSpec, Pod } from './cluster-spec.ts';
import type { PodState } from './status.ts';

export interface Site {
  readonly spec: ClusterSpec;
  readonly pod: Pod;
  readonly state: PodState;
  readonly api: KubernetesApi;
  readonly report: Report;
}

/** Returns what it waits for, or nothing when it is done. An error is a reason to wait, too. */
export type Attempt = () => Promise<string | undefined>;

const AGAIN_MS = 700;
/** A shorter wait is normal. */
const WARN_AFTER_MS = 10_000;
const WARN_AGAIN_MS = 60_000;

/** `what` is such as `cannot stop yet`, and `event` the reason of the Kubernetes event. */
export async function waitUntil(
  { pod, state, api, report }: Site,
  { what, event, signal }: { what: string; event: string; signal: AbortSignal },
  attempt: Attempt,
): Promise<void> {
  let warnMs = performance.now() + WARN_AFTER_MS;
  for (let count = 0; ; count++) {
    const startMs = performance.now();
    const reason = await attempt().catch(messageOf);
    signal.throwIfAborted();
    if (reason === undefined) return;
    if (state.notReady !== undefined) state.notReady = reason;
    if (count === 0) report.info(`the pod ${what}`, { reason });
    if (performance.now() >= warnMs) {
      warnMs = performance.now() + WARN_AGAIN_MS;
      report.warn(`the pod ${what}`, { reason });
      api.warn(pod.name, event, reason).catch((error: unknown) => {
        report.warn('cannot create an event', { error: messageOf(error) });
      });
    }
    // Pods that are in each other's way must not try at the same time again, and in a large cluster
    // the attempts must not take all the time.
    const pauseMs = AGAIN_MS + Math.min(performance.now() - startMs, WARN_AFTER_MS);
    await pause(withJitter(pauseMs, Math.random(), 0.5), undefined, { signal });
  }
}

export function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const advice = 'advice' in error && typeof error.advice === 'string' ? error.advice : '';
  return advice === '' ? error.message : `${error.message}. ${advice.replaceAll(/\s+/g, ' ')}`;
}
