/**
 * Who may use the REST API. Connectors act with the worker's identity and files, and configurations
 * contain passwords. So all needs Alter on the cluster, except for a list of harmless questions.
 */
import type { IncomingMessage } from 'node:http';
import type { Permission } from '@odradek/rest';

const harmless = [
  /^\/(metrics)?$/,
  /^\/connector-plugins(\?connectorsOnly=\w+|\/[\w.$%-]+\/config)?$/,
  /^\/connectors\/?(\?expand=status)?$/,
  /^\/connectors\/[^/?#;]+\/(status|topics|offsets|tasks\/\d+\/status)$/,
];

/** They need no login: one is for probes, and the others are signed by a worker. */
export const publicRoutes = [
  'GET /health',
  'POST /connectors/:name/tasks',
  'PUT /connectors/:name/fence',
] as const;

export function permissionFor({ method, url = '' }: IncomingMessage): Permission {
  const isHarmless = method === 'GET' && harmless.some((pattern) => pattern.test(url));
  return {
    operation: isHarmless ? 'Describe' : 'Alter',
    resourceType: 'Cluster',
    resourceName: 'kafka-cluster',
  };
}
