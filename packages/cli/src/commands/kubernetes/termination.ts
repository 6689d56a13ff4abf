/**
 * What a pod does between SIGTERM and the stop of its node. Kubernetes deletes pods without knowing the
 * state of their replicas, so the node serves on until the cluster can do without it.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { Admin } from '@odradek/client';
import { some } from '@odradek/world/text';
import { judgeStop } from '../../maintenance/stop-verdict.ts';
import type { Context } from '../../process/context.ts';
import { Interruption } from '../../process/interruption.ts';
import { COMBINED_VOTERS, controllerPod, ordinals } from './cluster-spec.ts';
import { type Intent, intentOf, replicasOf } from './intent.ts';
import { type Left, leave, nobody } from './leaving.ts';
import { viewForStop } from './safe-stop.ts';
import { messageOf, type Site, waitUntil } from './site.ts';
import { stateOf } from './status.ts';

/** A short failure of the API must not make a pod restart that should leave. */
const ASK_MS_MAX = 10_000;
const WATCH_MS = 2000;
/** After this time without a view of the cluster, a pod stops that nobody can count on. */
const CUT_OFF_MS_MAX = 20_000;

/** Resolves when the node is to stop, with the nodes to unregister after that. */
export async function untilMayStop(site: Site, admin: Admin, context: Context): Promise<Left> {
  const { state, report } = site;
  for (let intent = await firstIntent(site); ;) {
    if (intent.type === 'now') {
      state.phase = 'stopping';
      const level = intent.isExpected ? 'info' : 'warn';
      report[level]('stopping without waiting for the cluster', { reason: intent.reason });
      return nobody;
    }
    if (intent.type === 'unknown') {
      const message =
        'cannot find out why the pod stops; it stops once the cluster can do without it';
      const advice = 'if replicas was lowered, remove this broker by hand afterwards';
      report.warn(message, { reason: intent.reason, advice });
    }
    const interruption = new Interruption();
    const { signal } = interruption;
    const next = interruptOnChange(site, intent, interruption);
    const print = (text: string): void => {
      for (const line of text.split('\n')) report.info(line);
    };
    const own = { ...context, interruption, signal, print, printError: print, isTerminal: false };
    try {
      const left =
        intent.type === 'leave' ? await untilLeft(site, admin, intent.replicas, own) : nobody;
      await untilSafe(site, admin, intent, signal);
      return left;
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      interruption.interrupt();
    }
    intent = await next;
  }
}

async function firstIntent(site: Site): Promise<Intent> {
  const dueMs = performance.now() + ASK_MS_MAX;
  for (;;) {
    const intent = await intentOf(site, undefined);
    if (intent.type !== 'unknown' || performance.now() >= dueMs) return intent;
    await pause(WATCH_MS);
  }
}

/** The operator may raise `replicas` again, uninstall, or shorten the grace period. Returns the new intent. */
async function interruptOnChange(
  site: Site,
  intent: Intent,
  interruption: Interruption,
): Promise<Intent> {
  let current = intent;
  while (!interruption.signal.aborted) {
    await pause(WATCH_MS);
    current = await intentOf(site, current);
    if (current.type !== intent.type || replicasOf(current) !== replicasOf(intent))
      interruption.interrupt();
  }
  return current;
}

async function untilLeft(
  site: Site,
  admin: Admin,
  replicas: number,
  context: Context,
): Promise<Left> {
  let left = nobody;
  site.report.info('leaving the cluster, because replicas was lowered', { replicas });
  const how = { what: 'cannot leave yet', event: 'ScaleDownDelayed', signal: context.signal };
  await waitUntil(site, how, async () => {
    const result = await leave(site, admin, replicas, context).catch(
      (error: unknown) => `${messageOf(error)} (to keep the pod, raise replicas again)`,
    );
    if (typeof result === 'string') return result;
    left = result;
    return undefined;
  });
  return left;
}

async function untilSafe(
  site: Site,
  admin: Admin,
  intent: Intent,
  signal: AbortSignal,
): Promise<void> {
  const { spec, pod, state, report } = site;
  // Without a count, the quorum is judged by the voters that it has.
  const replicas = replicasOf(intent) ?? 0;
  const votersWanted = spec.hasSeparateControllers ? replicas : Math.min(replicas, COMBINED_VOTERS);
  let viewedMs = performance.now();
  await waitUntil(site, { what: 'cannot stop yet', event: 'StopDelayed', signal }, async () => {
    state.phase = 'stopping';
    const { obstacle, interrupted } = await viewForStop(site, admin, { votersWanted, signal }).then(
      (view) => {
        viewedMs = performance.now();
        return judgeStop(view);
      },
      (error: unknown) => ({ obstacle: messageOf(error).replace(/\.$/, ''), interrupted: [] }),
    );
    const isBlind = performance.now() - viewedMs > CUT_OFF_MS_MAX;
    const useless = isBlind ? await whyUseless(site, intent) : undefined;
    if (useless !== undefined) {
      report.warn(`stopping a pod that ${useless}`, { reason: obstacle });
      return undefined;
    }
    if (obstacle === undefined && !signal.aborted) {
      if (interrupted.length > 0) {
        const message = 'these have too few members to stay writable while this pod is down';
        report.warn(message, { affected: some(interrupted) });
      }
      return undefined;
    }
    state.phase = 'running';
    return (
      `${obstacle}. If an awaited pod needs an update to become healthy, delete that pod. ` +
      `To stop this one anyway: kubectl delete pod ${pod.name} --grace-period=15`
    );
  });
}

/** For a pod that has no view of the cluster, and may never get one. */
async function whyUseless({ spec, pod, state }: Site, intent: Intent): Promise<string | undefined> {
  if (state.notReady !== undefined) return 'has never been ready';
  if (intent.type !== 'unknown') return undefined;
  const others = ordinals(COMBINED_VOTERS)
    .map((ordinal) => controllerPod(spec, ordinal))
    .filter(({ name }) => name !== pod.name);
  const states = await Promise.all(others.map(stateOf));
  return states.some(Boolean) ? undefined : 'reaches neither Kubernetes nor the controllers';
}
