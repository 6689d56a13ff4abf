/**
 * Sends Java's clients back to their bootstrap servers while this site is not the active one. If their connections
 * were only closed, they would go from broker to broker for minutes, until by chance all are in their backoff at
 * once. Other clients notice sooner, and would stay with a broker that has answered them.
 *
 * Spec: KIP-1102.
 */
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { failureOf } from '../requests/error-answer.ts';
import type { Request } from './request.ts';

export const JAVA_CLIENT = 'apache-kafka-java';
/** Java asks again without a backoff, and both sites may send it away for minutes. */
export const REDIRECT_DELAY_MS = 250;
/** Before a login, Java gives no name, but uses correlation ids from this one on. */
const JAVAS_LOGIN_ID_MIN = 2 ** 31 - 8;

function canRebootstrap(client: {
  readonly clientSoftwareName: string;
  readonly clientSoftwareVersion: string;
}): boolean {
  const release = Number.parseInt(client.clientSoftwareVersion, 10);
  return client.clientSoftwareName === JAVA_CLIENT && release >= 4;
}

/** Whether to answer this request as usual, so that the client goes on to ask for metadata. */
export function isJavasGreeting({ apiKey, correlationId }: Request, body: object): boolean {
  if (apiKey !== wire.apiVersions.key) return false;
  return correlationId >= JAVAS_LOGIN_ID_MIN || canRebootstrap(body as wire.ApiVersionsRequest);
}

/** Undefined if the connection should be closed. A request for metadata may wait behind any of these. */
export function redirectionOf(request: Request, body: object): object | undefined {
  const { apiKey, apiVersion, handler, connection } = request;
  if (!canRebootstrap(connection)) return undefined;
  const failed = (code: number): object => handler.failed(body, failureOf(code), apiVersion);
  const notLeader = errorCode.NOT_LEADER_OR_FOLLOWER;
  switch (apiKey) {
    case wire.metadata.key:
      // A client that is set not to bootstrap again would ask on this connection for ever.
      request.whenSent = () => request.answer.sendAway();
      return { errorCode: errorCode.REBOOTSTRAP_REQUIRED };
    case wire.findCoordinator.key:
      // This error does not make the client ask for metadata, which the end of an earlier connection has.
      return connection.isForOtherSite ? failed(errorCode.COORDINATOR_NOT_AVAILABLE) : undefined;
    case wire.produce.key:
      return (body as wire.ProduceRequest).acks === 0 ? undefined : failed(notLeader);
    case wire.listOffsets.key:
    case wire.offsetForLeaderEpoch.key:
      return failed(notLeader);
    case wire.fetch.key: {
      const { topics, sessionEpoch } = body as wire.FetchRequest;
      const responses = topics.map(({ topic, topicId, partitions }) => ({
        topic,
        topicId,
        partitions: partitions.map((each) => ({
          partitionIndex: each.partition,
          errorCode: notLeader,
        })),
      }));
      return sessionEpoch > 0 ? undefined : { responses };
    }
    default:
      return undefined;
  }
}
