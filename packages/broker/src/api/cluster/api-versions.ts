/**
 * ApiVersions (18), versions 0–5.
 * Does: lists the APIs of this listener with their versions (for forwarded APIs, only those that the
 *   active controller also supports), the features that the node supports, and the finalized features of
 *   the cluster; stores the client's name and version.
 * Since: 3 flexible, client software, features (KIP-511, KIP-584) · 4 features from level 0 ·
 *   5 the cluster and the broker that the client expects (KIP-1242).
 */

import { ownApis } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { featuresKnown } from '../../metadata/cluster-rules.ts';
import { finalizedFeatures } from '../../metadata/finalized-features.ts';
import type { Forwarding } from '../forwarding/forwarding.ts';
import { type ApiHandler, handler } from '../handler.ts';
import type { ServedRange } from '../served-apis.ts';

const softwareName = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/;
const OWN_CLIENT = 'odradek';

/** Other clients see exactly Kafka's APIs. */
const isKafkas = ({ apiKey }: ServedRange): boolean => !ownApis.some(({ key }) => key === apiKey);

/** `served` is called late, because the list also contains this handler. */
export function apiVersions(served: () => readonly ServedRange[]): ApiHandler {
  return handler(wire.apiVersions, {
    permissions: [],
    handle: (request, context, broker) => {
      const { clientSoftwareName, clientSoftwareVersion } = request;
      const { apiVersion, connection } = context;
      if (apiVersion >= 3) {
        const named = softwareName.test(clientSoftwareName);
        if (!named || !softwareName.test(clientSoftwareVersion)) {
          return { errorCode: errorCode.INVALID_REQUEST };
        }
        connection.clientSoftwareName = clientSoftwareName;
        connection.clientSoftwareVersion = clientSoftwareVersion;
      }
      const { config, metadata } = broker;
      const isForControllers = config.static.controllerListenerNames.includes(context.listenerName);
      const { clusterId, nodeId } = request;
      if ((clusterId === null) !== (nodeId === -1)) return { errorCode: errorCode.INVALID_REQUEST };
      const isMisrouted =
        clusterId !== null && (clusterId !== metadata.clusterId || nodeId !== metadata.node.nodeId);
      if (isMisrouted && !isForControllers) {
        // Java's client leaves the connection to a coordinator open, and waits on it until it is closed.
        context.whenSent = () =>
          context.refuse(
            `the client expects broker ${nodeId} of cluster ${clusterId} at this address`,
          );
        return { errorCode: errorCode.REBOOTSTRAP_REQUIRED };
      }
      const { finalized, epoch } = finalizedFeatures(metadata);
      // Features in development: Kafka's controllers use the setting for APIs in development.
      const supported = isForControllers
        ? featuresKnown(config.static.get('unstable.api.versions.enable'))
        : metadata.node.features;
      const known = clientSoftwareName === OWN_CLIENT ? served() : served().filter(isKafkas);
      return {
        errorCode: 0,
        apiKeys: isForControllers ? named(known) : common(known, broker.forwarding),
        supportedFeatures: supported
          // Before version 4, clients do not accept 0 as the lowest level (KAFKA-17011).
          .filter(({ minSupportedVersion }) => apiVersion >= 4 || minSupportedVersion > 0)
          .map(({ name, minSupportedVersion, maxSupportedVersion }) => ({
            name,
            minVersion: minSupportedVersion,
            maxVersion: maxSupportedVersion,
          })),
        // The metadata offset of this node; clients keep the features with the highest epoch.
        finalizedFeaturesEpoch: epoch,
        finalizedFeatures: finalized.map(({ name, level }) => ({
          name,
          maxVersionLevel: level,
          minVersionLevel: level,
        })),
      };
    },
  });
}

interface NamedVersions {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
}

function named(served: readonly ServedRange[]): readonly NamedVersions[] {
  return served.map(({ apiKey, lowest: minVersion, highest: maxVersion }) => ({
    apiKey,
    minVersion,
    maxVersion,
  }));
}

/** The common versions of this node and the controller, for forwarded APIs. */
function common(served: readonly ServedRange[], forwarding: Forwarding): readonly NamedVersions[] {
  const controller = forwarding.controllerVersions;
  if (controller === undefined) return named(served);
  return named(served).flatMap((own) => {
    if (!forwarding.mayForward(own.apiKey)) return [own];
    const its = controller.get(own.apiKey);
    if (its === undefined) return [];
    const minVersion = Math.max(own.minVersion, its.minVersion);
    const maxVersion = Math.min(own.maxVersion, its.maxVersion);
    return minVersion <= maxVersion ? [{ apiKey: own.apiKey, minVersion, maxVersion }] : [];
  });
}
