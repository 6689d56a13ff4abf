/** What the nodes of two sites do differently by their own settings, which a standby does not take over. */
import type { Admin } from '@odradek/client/any-world';
import { some } from '@odradek/world/text';
import { describeClusterSettings } from '../topics/roles.ts';
import { findingOf, type SiteFinding } from './problems.ts';

/** The distinct values among the brokers, by name. */
type Settings = ReadonlyMap<string, readonly string[]>;

const OF_RIGHTS = [
  'authorizer.class.name',
  'allow.everyone.if.no.acl.found',
  'ssl.principal.mapping.rules',
  'sasl.kerberos.principal.to.local.rules',
];
const OF_RECORDS = [
  'log.cleanup.policy',
  'log.retention.ms',
  'log.retention.minutes',
  'log.retention.hours',
  'log.retention.bytes',
  'log.cleaner.delete.retention.ms',
  'log.message.timestamp.type',
  'message.max.bytes',
  'offsets.retention.minutes',
  'schema.registry.topic',
];
const SERVICES = [
  'schema.registry.listener',
  'connect.listener',
  'sql.listener',
  'gateway.listener',
  'remote.log.storage.url',
];
/** The cluster's settings that tell whether a service has work. */
const WORK = { 'connect.has.connectors': 'connect.listener', 'sql.has.views': 'sql.listener' };

/** Without `active`, only what the standby can tell by itself. */
export async function differencesOf(
  standby: Admin,
  active: Admin | undefined,
  aclCount: number,
  signal: AbortSignal | undefined,
): Promise<SiteFinding[]> {
  const own = await settingsOf(standby, signal);
  const theirs = active && (await settingsOf(active, signal));
  const has = (settings: Settings | undefined, name: string): boolean =>
    settings?.get(name)?.some((value) => value !== '') === true;
  const differing = (names: readonly string[]): string[] =>
    names.flatMap((name) => {
      const [here, there] = [own, theirs ?? own].map(
        (settings) => settings.get(name)?.join(' or ') || 'unset',
      );
      return here === there
        ? []
        : `${name} is ${here} at the standby, and ${there} at the active site`;
    });
  const copied = await describeClusterSettings(standby, { signal });
  const needed = Object.entries(WORK).flatMap(([flag, name]) =>
    copied[flag] === 'true' ? name : [],
  );
  const missing = SERVICES.filter(
    (name) => !has(own, name) && (has(theirs, name) || needed.includes(name)),
  );
  const ofRights = differing(OF_RIGHTS);
  if (theirs === undefined && aclCount > 0 && !has(own, 'authorizer.class.name'))
    ofRights.push('the standby has ACLs, but no authorizer');
  const links = (await active?.links.list({ signal })) ?? [];
  return [
    ...ofRights.map((message) => findingOf('site.rights-differ', message)),
    ...differing(OF_RECORDS).map((message) => findingOf('site.settings-differ', message)),
    ...missing.map((name) =>
      findingOf('site.service-missing', `no node of the standby has ${name}`),
    ),
    ...(links.length > 0
      ? [
          findingOf(
            'site.not-carried-over',
            `the standby gets the topics of these links, but does not run them: ${some(links.map(({ name }) => name))}`,
          ),
        ]
      : []),
  ];
}

async function settingsOf(admin: Admin, signal: AbortSignal | undefined): Promise<Settings> {
  const { brokers } = await admin.describeCluster({ signal });
  const keys = [...OF_RIGHTS, ...OF_RECORDS, ...SERVICES];
  const described = await admin.describeConfigs(
    brokers.map(({ id }) => ({ type: 'broker', name: String(id) })),
    { signal, keys },
  );
  const entries = described.flatMap((each) => each.entries);
  // The value of a secret is hidden, but its source shows whether it is set.
  const textOf = ({ value, source }: (typeof entries)[number]): string =>
    value ?? (source === 'DEFAULT_CONFIG' ? '' : 'set');
  return new Map(
    Array.from(
      Map.groupBy(entries, ({ name }) => name),
      ([name, all]) => [name, [...new Set(all.map(textOf))].sort()],
    ),
  );
}
