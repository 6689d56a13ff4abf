/** All routes, and those that are about the gateway itself. */
import { openApi, Reply, routeFor } from '@odradek/rest';
import * as z from 'zod/mini';
import { bodyRoutes } from './api/bodies.ts';
import { cursorRoutes } from './api/cursors.ts';
import { pushRoutes } from './api/events.ts';
import { queueRoutes } from './api/queues.ts';
import { ticketRoutes } from './api/tickets.ts';
import { metricsText } from './routing/metrics.ts';
import { health } from './routing/peers.ts';
import { type GatewayRoute, route, type Shared, withStrictQuery } from './routing/route.ts';
import { consumerRoutes } from './v2/consumers.ts';
import { metadataRoutes } from './v2/metadata.ts';
import { produceRoutes } from './v2/produce.ts';
import { clusterRoutes } from './v3/clusters.ts';
import { configRoutes } from './v3/configs.ts';
import { groupRoutes } from './v3/groups.ts';
import { recordRoutes } from './v3/records.ts';
import { topicRoutes } from './v3/topics.ts';

const publicRoute = routeFor<Shared>();

export const routes: readonly GatewayRoute[] = [
  publicRoute('GET /', {
    summary: 'Answers with an empty object, as clients of the v2 API expect',
    isPublic: true,
    handle: () => ({}),
  }),
  publicRoute('GET /health', {
    summary: 'Answers while the gateway runs, whatever the state of the cluster',
    isPublic: true,
    response: health,
    handle: (_, { peers }) => ({ id: peers.id }),
  }),
  publicRoute('GET /openapi.json', {
    summary: 'This document',
    isPublic: true,
    handle: () => openApi({ title: 'Odradek gateway', version: '0.5.0' }, routes),
  }),
  route('GET /metrics', {
    summary: "The gateway's metrics, for Prometheus",
    response: z.string(),
    responseTypes: ['text/plain'],
    handle: (_, { shared }) =>
      new Reply(200, metricsText(shared), { 'content-type': 'text/plain; version=0.0.4' }),
  }),
  ...[...ticketRoutes, ...bodyRoutes, ...cursorRoutes, ...pushRoutes, ...queueRoutes].map(
    withStrictQuery,
  ),
  ...produceRoutes,
  ...metadataRoutes,
  ...consumerRoutes,
  ...clusterRoutes,
  ...topicRoutes,
  ...configRoutes,
  ...groupRoutes,
  ...recordRoutes,
];
