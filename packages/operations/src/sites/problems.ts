/** What would be lost or break if the standby took over. */
import { problemCatalog, type Severity } from '@odradek/world/problems';

export const siteProblems = problemCatalog({
  'site.no-point': {
    severity: 'data-in-doubt',
    meaning:
      'The standby has no recovery point, so a failover would open each partition as far as it was copied.',
    advice: 'Wait until the first copy is complete.',
  },
  'site.behind': {
    severity: 'data-in-doubt',
    meaning:
      'The recovery point is more than a minute old, and a failover would lose everything that was written since then.',
    advice: 'Check the network between the sites, and run odradek doctor at both.',
  },
  'site.cannot-follow': {
    severity: 'stalled',
    meaning: 'The standby cannot get or store recovery points or definitions.',
    advice:
      'If an address or a password has changed, run odradek site pair again. If the active site has ended the pair, delete the data of this cluster.',
  },
  'site.diverged': {
    severity: 'stalled',
    meaning:
      'The standby has records that the active site lacks, or has deleted records that the active site has. The standby has stopped copying the affected partitions.',
    advice:
      'Run odradek site rejoin, which sets aside what differs and copies the active site. To keep the records of the standby instead, fail over.',
  },
  'site.services-held': {
    severity: 'stalled',
    meaning:
      "The active site cannot reach the other site, which may have taken over. The active site's connectors, views and tables wait.",
    advice: 'If you know that the other site has not taken over, run odradek site go-on.',
  },
  'site.alone': {
    severity: 'remark',
    meaning:
      'The active site accepts writes without checking with the other site. If the other site takes over and cannot notify the active site, both sites accept writes.',
    advice:
      'This ends when the other site is a standby with a recovery point. After a failover, run odradek site rejoin there.',
  },
  'site.replaced': {
    severity: 'stalled',
    meaning: 'The other site has taken over, and has no standby.',
    advice: 'Run odradek site rejoin or odradek site switch-over against this site.',
  },
  'site.unfinished': {
    severity: 'stalled',
    meaning: 'A switchover or a failover has begun, and clients or services wait for its end.',
    advice:
      'If its command was interrupted, repeat it. odradek site go-on undoes a switchover at the site that it has closed.',
  },
  'site.rights-differ': {
    severity: 'data-in-doubt',
    meaning:
      'The standby would check logins or ACLs in another way, so users could gain or lose rights.',
    advice: 'Give the nodes of both sites the same settings.',
  },
  'site.settings-differ': {
    severity: 'data-in-doubt',
    meaning:
      'The nodes of the standby have other defaults, and would keep or accept other records.',
    advice: 'Give the nodes of both sites the same settings.',
  },
  'site.service-missing': {
    severity: 'stalled',
    meaning: 'No node of the standby has a service that the active site uses.',
    advice: 'Give its nodes that setting.',
  },
  'site.not-carried-over': {
    severity: 'remark',
    meaning: 'The active site has something that the standby does not take over.',
    advice: 'Create it at the other site after a takeover.',
  },
});

export interface SiteFinding {
  readonly code: keyof typeof siteProblems;
  readonly severity: Severity;
  readonly message: string;
  readonly advice: string;
}

export function findingOf(code: SiteFinding['code'], message: string): SiteFinding {
  const { severity, advice } = siteProblems[code];
  return { code, severity, message, advice };
}
