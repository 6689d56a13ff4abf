/** All routes of the registry, with those that describe the server itself. */
import { openApi, type Route } from '@odradek/rest';
import manifest from '../../package.json' with { type: 'json' };
import { compatibilityRoutes } from './compatibility.ts';
import { contextRoutes } from './contexts.ts';
import { type Registry, retriedIfNotFound, route } from './route.ts';
import { schemaRoutes } from './schemas.ts';
import { settingRoutes } from './settings.ts';
import { subjectChangeRoutes } from './subject-changes.ts';
import { subjectRoutes } from './subjects.ts';

const { version } = manifest;
const probe = { summary: 'Answers when the registry is ready', isPublic: true, handle: () => ({}) };

export const routes: readonly Route<Registry>[] = [
  ...[...schemaRoutes, ...subjectRoutes, ...compatibilityRoutes].map(retriedIfNotFound),
  ...subjectChangeRoutes,
  ...settingRoutes,
  ...contextRoutes,
  route('GET /', probe),
  route('POST /', probe),
  route('GET /v1/metadata/id', {
    summary: 'Names the Kafka cluster and the group of registries',
    handle: (_request, { clusterId, groupId }) => ({
      scope: {
        path: [],
        clusters: { 'kafka-cluster': clusterId, 'schema-registry-cluster': groupId },
      },
      id: '',
    }),
  }),
  route('GET /v1/metadata/version', {
    summary: 'Gets the version of the server',
    handle: () => ({ version, commitId: 'odradek' }),
  }),
  route('GET /v1/metadata/deployment', {
    summary: 'Lists the attributes of the deployment; there are none',
    handle: () => ({ attributes: [] }),
  }),
  route('GET /openapi.json', {
    summary: 'Describes this API',
    handle: () => openApi({ title: 'Odradek schema registry', version }, routes),
  }),
];
