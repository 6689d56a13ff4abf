/** How a link connects to its source and to this cluster. */
import { Client } from '@odradek/client/any-world';
import { SITE_CLIENT_ID, SITE_LINK } from '@odradek/wire/sites';
import type { LinkSetup, LinksParts } from './context.ts';

/** Throws if the settings cannot be used. */
export function clientsOf(
  { world, ownClient }: LinksParts,
  name: string,
  setup: LinkSetup,
): [source: Client, target: Client] {
  const shared = { clientId: `link-${name}`, enableMetricsPush: false, callTimeoutMs: 15_000 };
  const ofSite = name === SITE_LINK && { clientId: SITE_CLIENT_ID };
  return [
    new Client(world, { ...shared, ...setup.source, ...ofSite }),
    new Client(world, { ...shared, ...ownClient(), ...ofSite }),
  ];
}

/** The super users of this node, and the one as whom it logs in. */
export function ownUsersOf({ config, ownClient }: LinksParts): string[] {
  const { sasl } = ownClient();
  const principals = config.static.texts.get('super.users')?.split(';') ?? [];
  return [
    ...principals.map((principal) => principal.trim().replace(/^User:/, '')),
    ...(sasl !== undefined && 'username' in sasl ? [sasl.username] : []),
  ];
}
