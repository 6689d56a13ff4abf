/** The profiles of a pod, with which `odradek` reaches the pod's cluster without options. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { formatProperties } from '@odradek/world/text';
import { profilesFile } from '../../profiles/profiles.ts';
import { brokerPod, type ClusterSpec, ordinals, ports, serviceHost } from './cluster-spec.ts';
import { clientSecurityOf, registrySecurityOf, type Settings } from './security.ts';

/** The profile with which a node's own process manages the cluster. */
export const NODE_PROFILE = 'node';
const BOOTSTRAP_BROKERS = 3;

export function writeProfiles(spec: ClusterSpec, { isNode }: { readonly isNode: boolean }): void {
  // The Service has only ready pods, and on a node the commands must work before that.
  const brokersAt = (port: number): string =>
    ordinals(BOOTSTRAP_BROKERS)
      .map((ordinal) => `${brokerPod(spec, ordinal).host}:${port}`)
      .join();
  const service = `${serviceHost(spec, spec.name)}:${ports.clients}`;
  const sections = [
    'profile=admin\n[admin]',
    propertiesText({
      'bootstrap.servers': isNode ? brokersAt(ports.clients) : service,
      ...clientSecurityOf(spec, 'admin'),
      ...servicesOf(spec),
    }),
  ];
  if (isNode) {
    const own = {
      'bootstrap.servers': brokersAt(ports.internal),
      ...clientSecurityOf(spec, 'node'),
    };
    sections.push(`[${NODE_PROFILE}]`, propertiesText(own));
  }
  writePrivate(profilesFile(), sections.join('\n'));
}

export function propertiesText(settings: Settings): string {
  return formatProperties(new Map(Object.entries(settings)));
}

export function writePrivate(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode: 0o600 });
}

function servicesOf(spec: ClusterSpec): Settings {
  const urlOf = (service: string, port: number): string =>
    `${spec.hasTls ? 'https' : 'http'}://${serviceHost(spec, `${spec.name}-${service}`)}:${port}`;
  return {
    ...(spec.hasConnect && { 'connect.url': urlOf('connect', ports.connect) }),
    ...(spec.hasSql && { 'sql.url': urlOf('sql', ports.sql) }),
    ...(spec.hasSchemaRegistry && {
      'schema.registry.url': urlOf('registry', ports.schemaRegistry),
      ...registrySecurityOf(spec),
    }),
  };
}
