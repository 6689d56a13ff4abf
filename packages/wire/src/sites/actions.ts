/** What AlterSite can do to the role of a site. */

export const siteActions = [
  /** With `settings` for the link to the other site. In an existing pair, they only change those. */
  'pair-as-active',
  'pair-as-standby',
  'unpair',
  /** The site is active, and does not wait for the other one until that answers as a standby. */
  'go-on',
  /** The other site has answered as a standby. */
  'meet',
  'drain',
  'close',
  /** The other site is active in `term`. */
  'replace',
  /** The site becomes the standby, or forgets its recovery point if it is the standby. */
  'rejoin',
  'fail-over',
  'switch-over',
  /** Cuts some topics at the recovery point. To be repeated until `isComplete`. */
  'open-topics',
  'activate',
] as const;
export type SiteAction = (typeof siteActions)[number];
