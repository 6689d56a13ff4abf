/** The roles of a site, and the times that keep the services of two sites from writing at once. */

export const siteRoles = [
  'unpaired',
  'active',
  /** A switchover has begun: the services stop, consumers commit, and producers are still served. */
  'draining',
  /** Clients are sent away, so that the standby can get all records. */
  'closed',
  /** The other site has taken over. This one still has all its records. */
  'replaced',
  'standby',
  /** Its topics are opened, and it waits until the services of the other site have stopped. */
  'taking-over',
] as const;
export type SiteRole = (typeof siteRoles)[number];

/** The cluster link through which a site reaches the other one. */
export const SITE_LINK = '__site';
/** Of its connections. A site that sends clients away lets it in. */
export const SITE_CLIENT_ID = 'odradek-site';

/** For so long after a broker has asked the other site, its services may write. */
export const LEASE_MS = 8000;
/** The time that services need to stop after that. */
export const SERVICES_STOP_MS = 7000;

export function servesClients(role: SiteRole): boolean {
  return role === 'unpaired' || role === 'active' || role === 'draining';
}
