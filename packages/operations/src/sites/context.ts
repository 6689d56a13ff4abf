/** What the operations on a pair of sites share. */
import {
  type Admin,
  ClientError,
  isBrokerError,
  type SiteDescription,
} from '@odradek/client/any-world';
import type { ClusterContext } from '../context/context.ts';
import { OperationError } from '../context/errors.ts';

/** `admin` reaches the site that the operation is for. */
export interface SiteContext extends ClusterContext {
  readonly other: Admin;
}

export const NOT_PAIRED = 'it is not paired with this site';
/** A site that is lost must not hold up the failover. */
const OTHER_MS_MAX = 2000;

/** Throws if the cluster is not paired. */
export async function describeSite({
  admin,
  signal,
}: Pick<ClusterContext, 'admin' | 'signal'>): Promise<SiteDescription> {
  const site = (await admin.site.areSupported({ signal }))
    ? await admin.site.describe({ signal })
    : undefined;
  if (site !== undefined && site.role !== 'unpaired') return site;
  throw refused(
    'this cluster is not one of a pair of sites',
    'odradek site pair makes it the standby of another one.',
  );
}

/** Resolves with the reason if the other site does not respond, or is paired with a third one. */
export async function describeOther(
  { other, signal, world }: SiteContext,
  { pairId }: SiteDescription,
): Promise<SiteDescription | string> {
  // The timeout of a request does not cover connecting.
  const late = new AbortController();
  const timer = world.clock.after(OTHER_MS_MAX, () =>
    late.abort(new ClientError(`no response within ${OTHER_MS_MAX} ms`)),
  );
  try {
    const site = await other.site.describe({
      signal: AbortSignal.any([signal, late.signal]),
      timeoutMs: OTHER_MS_MAX / 2,
    });
    return site.pairId === pairId ? site : NOT_PAIRED;
  } catch (error) {
    if (!(error instanceof ClientError) || signal.aborted) throw error;
    return isBrokerError(error, 'CLUSTER_AUTHORIZATION_FAILED')
      ? `${error.message}; see --other-config`
      : error.message;
  } finally {
    timer.cancel();
  }
}

/** The same context, for the other site. */
export function reversed(context: SiteContext): SiteContext {
  return { ...context, admin: context.other, other: context.admin };
}

export function refused(message: string, advice: string): OperationError {
  return new OperationError('site.refused', message, advice);
}

export function notReady(reason: string): OperationError {
  return new OperationError('not-ready', reason);
}
