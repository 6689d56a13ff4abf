/** Learns a cluster's metadata from one broker, and asks each broker and the quorum whether it holds. */
import { setMaxListeners } from 'node:events';
import {
  type Admin,
  type BrokerDescription,
  ClientError,
  type ClusterDescription,
  type GroupListing,
  isBrokerError,
  TimeoutError,
  UnsupportedError,
} from '@odradek/client';
import type { Clock } from '@odradek/world';
import { NodeClock } from '@odradek/world/node';
import type { Patient } from './check.ts';
import { quorumIfLed } from './health.ts';

export interface PatientOptions {
  readonly signal?: AbortSignal | undefined;
  /** The time against which the ages of records, transactions and certificates are judged; now by default. */
  readonly nowMs?: number | undefined;
  /** This machine's by default. */
  readonly clock?: Clock | undefined;
}

const TIMEOUT_MS = 5000;
/** A client that lives long may have an open connection to a frozen broker. A timeout closes it. */
const FIRST_TRY_MS = 700;
const PROBE_MS = 2200;
/** For all checks together, once it is known that some of them will wait in vain. */
const DEGRADED_MS = 1200;

/** Rejects if no broker answers. */
export async function describePatient(admin: Admin, options: PatientOptions): Promise<Patient> {
  const { signal, clock = new NodeClock(), nowMs = clock.nowMs() } = options;
  const { clusterId, brokers: all } = await describeBrokers(admin, { signal });
  const brokers = all.filter(({ isFenced }) => !isFenced);
  const fenced = all.filter(({ isFenced }) => isFenced);
  const [{ silent, fastest }, quorum] = await Promise.all([
    probeBrokers(admin, brokers, options),
    // It waits for a leader, and would hold up other requests in their lane.
    quorumIfLed(admin, { signal, timeoutMs: PROBE_MS, lane: 'doctor' }).catch(ifClientError),
  ]);
  // Any other broker may be one whose network loses packets.
  const asked = { signal, timeoutMs: TIMEOUT_MS, broker: fastest };
  const topics = await admin.describeTopics(undefined, asked);
  const [first] = silent.keys();
  const cause =
    quorum === undefined ? 'the quorum has no leader' : `broker ${first} does not respond`;
  const isWhole = quorum !== undefined && first === undefined;
  const how = {
    signal: isWhole ? signal : deadline(options, DEGRADED_MS, cause),
    timeoutMs: TIMEOUT_MS,
  };
  let groups: Promise<readonly GroupListing[]> | undefined;
  return {
    admin,
    clock,
    how,
    nowMs,
    clusterId,
    brokers,
    silent,
    quorum,
    fenced,
    fencedIds: fenced.map(({ id }) => id),
    partitions: topics.flatMap(({ name, id, partitions }) =>
      partitions.map((each) => ({ ...each, topic: name, topicId: id })),
    ),
    groups: () => (groups ??= admin.listGroups(how)),
  };
}

/** Returns the error with which a request has failed, or its time has run out. */
export async function outcomeOf<Result>(
  { how: { signal } }: Patient,
  work: Promise<Result>,
): Promise<Result | ClientError> {
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const onAbort = (): void => reject(signal?.reason);
  signal?.addEventListener('abort', onAbort);
  // Not every wait within the client ends with the signal.
  return Promise.race([work, aborted])
    .catch((error: unknown) => ifClientError(signal?.aborted ? signal.reason : error))
    .finally(() => signal?.removeEventListener('abort', onAbort));
}

/** With the fenced ones, if the cluster lists them. Does not wait long for a frozen broker. */
export async function describeBrokers(
  admin: Admin,
  options: { readonly signal?: AbortSignal | undefined; readonly includeOperations?: boolean } = {},
): Promise<ClusterDescription> {
  const ask = (timeoutMs: number): Promise<ClusterDescription> =>
    admin
      .describeCluster({ ...options, timeoutMs, includeFenced: true })
      .catch((error: unknown) => {
        if (!(error instanceof UnsupportedError)) throw error;
        return admin.describeCluster({ ...options, timeoutMs });
      });
  return ask(FIRST_TRY_MS).catch((error: unknown) => {
    if (!(error instanceof TimeoutError)) throw error;
    return ask(TIMEOUT_MS - FIRST_TRY_MS);
  });
}

async function probeBrokers(
  admin: Admin,
  brokers: readonly BrokerDescription[],
  options: PatientOptions,
): Promise<{ silent: ReadonlyMap<number, string>; fastest: number | undefined }> {
  let fastest: number | undefined;
  // The timeout does not cover connecting.
  const signal = deadline(options, PROBE_MS + 100, `no response within ${PROBE_MS} ms`);
  const found = await Promise.all(
    brokers.map(async ({ id, host, port }) => {
      const how = { signal, timeoutMs: PROBE_MS };
      const twin = brokers.find(
        (each) => each.id !== id && each.host === host && each.port === port,
      );
      if (twin !== undefined && (await isAnother(admin, id, how)))
        return [
          [
            id,
            `broker ${id} advertises ${host}:${port}, the address of broker ${twin.id}`,
          ] as const,
        ];
      const error = await admin.describeVersions(id, how).catch(ifClientError);
      if (!(error instanceof ClientError)) {
        fastest ??= id;
        return [];
      }
      const { message } = error.cause instanceof Error ? error.cause : error;
      return [[id, `broker ${id} at ${host}:${port}: ${message}`] as const];
    }),
  );
  return { silent: new Map(found.flat()), fastest };
}

/** A broker refuses to describe the settings of another one. */
async function isAnother(admin: Admin, id: number, how: Patient['how']): Promise<boolean> {
  const answer = await admin
    .describeConfigs([{ type: 'broker', name: String(id) }], { ...how, keys: ['node.id'] })
    .catch(ifClientError);
  return isBrokerError(answer, 'INVALID_REQUEST');
}

function deadline(
  { signal: parent, clock }: PatientOptions,
  ms: number,
  message: string,
): AbortSignal {
  const controller = new AbortController();
  const abort = (): void => controller.abort(new ClientError(message));
  // This timer must not keep a command running, as one of `NodeClock` would.
  if (clock === undefined) setTimeout(abort, ms).unref();
  else clock.after(ms, abort);
  const signal = AbortSignal.any([controller.signal, ...(parent ? [parent] : [])]);
  setMaxListeners(0, signal);
  return signal;
}

function ifClientError(error: unknown): ClientError {
  if (error instanceof ClientError) return error;
  throw error;
}
