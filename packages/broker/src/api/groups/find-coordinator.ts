/**
 * FindCoordinator (10), versions 0–6.
 * Does: returns the node that coordinates a group, a transactional id or a share partition, and creates
 *   the coordinator's topic on first use.
 * Since: 1 key types · 3 flexible · 4 several keys at once (KIP-699) · 6 share keys (KIP-932).
 */

import { type Encodable, errorMessage } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { isCoordinatorKey } from '../../coordination/share-coordinator.ts';
import { type RequestContext } from '../../requests/request-context.ts';
import { type AccessTo } from '../access/access.ts';
import { clusterRefused, split, whenAnswered } from '../access/refusals.ts';
import { type BrokerParts } from '../broker-parts.ts';
import { closeIfAskedAgain } from '../cut-off.ts';
import { handler } from '../handler.ts';

const GROUP = 0;
const TRANSACTION = 1;
const SHARE = 2;

interface Coordinator {
  readonly errorCode: number;
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

type Answer = Encodable<typeof wire.findCoordinator.response>;

export const findCoordinator = handler(wire.findCoordinator, {
  permissions: ['Describe Group', 'Describe TransactionalId', 'ClusterAction Cluster'],
  check: (request, access, proceed) => {
    const { keyType } = request;
    const isOld = access.context.apiVersion < 4;
    const keys = split(isOld ? [request.key] : request.coordinatorKeys, (key) =>
      mayFind(keyType, key, access),
    );
    if (keys.refused.length === 0) return proceed(request);
    const nobody = { nodeId: -1, host: '', port: -1 };
    const code = refusalCodes[keyType] ?? errorCode.GROUP_AUTHORIZATION_FAILED;
    // Only nodes look for share coordinators: without that permission the whole request is refused.
    if (keyType === SHARE) {
      const all = request.coordinatorKeys.map((key) => ({ key, ...nobody, ...clusterRefused }));
      return { coordinators: all };
    }
    const refused = { ...nobody, errorCode: code, errorMessage: errorMessage(code) };
    if (isOld) return refused;
    const shown = keys.refused.map((key) => ({ key, ...refused }));
    return whenAnswered(proceed({ ...request, coordinatorKeys: keys.allowed }), (answer) => ({
      ...answer,
      coordinators: [...(answer.coordinators ?? []), ...shown],
    }));
  },
  handle: (request, context, broker) => {
    if (broker.health.standing === 'isolated') closeIfAskedAgain(context);
    return find(request, context, broker);
  },
});

async function find(
  request: wire.FindCoordinatorRequest,
  context: RequestContext,
  broker: BrokerParts,
): Promise<Answer> {
  const { keyType } = request;
  if (context.apiVersion < 4) {
    const coordinator = await coordinatorOf({ keyType, key: request.key }, context, broker);
    return { ...coordinator, errorMessage: message(coordinator.errorCode) };
  }
  const coordinators: Answer['coordinators'] = await Promise.all(
    request.coordinatorKeys.map(async (key) => ({
      key,
      ...(await coordinatorOf({ keyType, key }, context, broker)),
    })),
  );
  return { coordinators };
}

async function coordinatorOf(
  wanted: { readonly keyType: number; readonly key: string },
  context: RequestContext,
  broker: BrokerParts,
): Promise<Coordinator> {
  switch (wanted.keyType) {
    case GROUP: {
      const { errorCode: error, nodeId } = await broker.groups.find(wanted.key);
      return error === errorCode.NONE ? endpointOf(nodeId, context, broker) : nobody(error);
    }
    case TRANSACTION: {
      const { errorCode: error, nodeId } = await broker.transactions.find(wanted.key);
      return error === errorCode.NONE ? endpointOf(nodeId, context, broker) : nobody(error);
    }
    case SHARE: {
      // A share key contains a group, a topic id and a partition. It exists from version 6 on.
      if (context.apiVersion < 6 || !isCoordinatorKey(wanted.key)) {
        return nobody(errorCode.INVALID_REQUEST);
      }
      const { errorCode: error, nodeId } = await broker.shares.coordinator.find(wanted.key);
      return error === errorCode.NONE ? endpointOf(nodeId, context, broker) : nobody(error);
    }
    default:
      return nobody(errorCode.UNKNOWN_SERVER_ERROR);
  }
}

/** The node's endpoint on the listener that the client uses. */
function endpointOf(nodeId: number, context: RequestContext, broker: BrokerParts): Coordinator {
  const node = broker.metadata.state.brokers.get(nodeId);
  const endPoint = node?.endPoints.find((each) => each.name === context.listenerName);
  if (node === undefined || node.fenced || endPoint === undefined) {
    return nobody(errorCode.COORDINATOR_NOT_AVAILABLE);
  }
  const { host, port } = endPoint;
  return { errorCode: errorCode.NONE, nodeId, host, port };
}

function nobody(error: number): Coordinator {
  return { errorCode: error, nodeId: -1, host: '', port: -1 };
}

/** Kafka's brokers send "NONE" if there is no error. */
function message(error: number): string {
  return error === errorCode.NONE ? 'NONE' : errorMessage(error);
}

function mayFind(
  keyType: number,
  key: string,
  access: AccessTo<'ClusterAction Cluster' | 'Describe Group' | 'Describe TransactionalId'>,
): boolean {
  switch (keyType) {
    case GROUP:
      return access.may('Describe', 'Group', key);
    case TRANSACTION:
      return access.may('Describe', 'TransactionalId', key);
    case SHARE:
      return access.context.apiVersion < 6 || access.mayCluster('ClusterAction');
    default:
      return true;
  }
}

const refusalCodes: Readonly<Record<number, number>> = {
  [GROUP]: errorCode.GROUP_AUTHORIZATION_FAILED,
  [TRANSACTION]: errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
};
