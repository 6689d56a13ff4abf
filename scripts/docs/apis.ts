/** `docs/reference/apis.md`: which APIs are served, in which versions, and whom they ask for permission. */
import { handlers } from '@odradek/broker/handlers';
import { apis, ownApis, type VersionRange } from '@odradek/wire';
import { pageOf } from './page.ts';

const API_VERSIONS_KEY = 18;

function range({ lowest, highest }: VersionRange): string {
  return lowest === highest ? String(lowest) : `${lowest}–${highest}`;
}

export function apisPage(): string {
  const permissions = new Map(handlers.map((handler) => [handler.api.key, handler.permissions]));
  const ofBrokers = apis.filter(({ listeners }) => listeners.includes('broker'));
  const isServed = (key: number): boolean => permissions.has(key) || key === API_VERSIONS_KEY;
  const rows = ofBrokers.map(({ key, name, versions, advertised }) => {
    const permission = (permissions.get(key) ?? []).join(', ');
    const offered = isServed(key) ? range(advertised) : '–';
    return `| ${key} | ${name} | ${range(versions)} | ${offered} | ${permission} |`;
  });
  const count = ofBrokers.filter(({ key }) => isServed(key)).length;
  return pageOf(
    'APIs',
    `The listener for clients serves ${count} of the ${rows.length} APIs of Apache Kafka 4.4.0 that`,
    'its brokers have. Every message of every API, served or not, is defined and encoded in all its',
    'versions (`packages/wire`).',
    '',
    '| key | API | versions of 4.4.0 | offered here | permissions that it asks for |',
    '|--:|---|---|---|---|',
    ...rows,
    '',
    "[Cluster links](../operate/links.md) and the [health checks between brokers](../operate/sick-brokers.md) have requests of their own, which only Odradek's client is told of:",
    '',
    '| key | API | permissions that it asks for |',
    '|--:|---|---|',
    ...ownApis.map(({ key, name }) => `| ${key} | ${name} | ${permissions.get(key)?.join(', ')} |`),
  );
}
