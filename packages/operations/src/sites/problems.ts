/** What would be lost or break if the standby took over. */
import { problemCatalog, type Severity } from '@odradek/world/problems';

export const siteProblems = problemCatalog({
  'site.no-point': {
    severity: 'data-in-doubt',
    meaning:
      'The standby has no recovery point, so after a failover each partition would end wherever its copying had stopped.',
    advice: 'Wait until the standby has finished its initial copy of the data.',
  },
  'site.behind': {
    severity: 'data-in-doubt',
    meaning:
      'The recovery point is more than a minute old, and a failover would lose everything that was written since then.',
    advice: 'Check the network between the sites, and run odradek doctor at both sites.',
  },
  'site.cannot-follow': {
    severity: 'stalled',
    meaning:
      "The standby cannot fetch or store the active site's recovery points, or its definitions (topics, settings, quotas, ACLs and credentials).",
    advice:
      'If an address or a password has changed, run odradek site pair again. If odradek site unpair was run against the active site, stop the former standby and delete its data.',
  },
  'site.diverged': {
    severity: 'stalled',
    meaning:
      'The standby has records that the active site lacks, or has deleted records that the active site has. The standby has stopped copying the affected partitions.',
    advice:
      "Run odradek site rejoin, which moves the standby's differing records to separate files and copies the active site's data. To keep the standby's records instead, fail over to the standby.",
  },
  'site.services-held': {
    severity: 'stalled',
    meaning:
      'The active site cannot reach the other site, which may have taken over. The active site has paused its connectors, views and Iceberg tables, so they process no records.',
    advice:
      'If you know that the other site has not taken over, run odradek site go-on against the active site to resume the paused work.',
  },
  'site.alone': {
    severity: 'remark',
    meaning:
      'The active site accepts writes without checking whether the other site has taken over. If the other site does take over and cannot notify the active site, both sites accept writes.',
    advice:
      'This problem ends once the other site has become the standby, and has copied enough data to have a recovery point. After a failover, run odradek site rejoin against the former active site.',
  },
  'site.replaced': {
    severity: 'stalled',
    meaning:
      'The other site has taken over as the active site. This site has not yet become its standby.',
    advice:
      'To make this site the standby, run odradek site rejoin against it. To make it the active site again, run odradek site switch-over against it.',
  },
  'site.unfinished': {
    severity: 'stalled',
    meaning:
      'A switchover or a failover has begun, and clients or services are waiting for it to finish.',
    advice:
      'If the switchover or failover command was interrupted, run it again. To undo a switchover, run odradek site go-on against the site that the switchover has closed.',
  },
  'site.rights-differ': {
    severity: 'data-in-doubt',
    meaning:
      'The standby checks logins or ACLs differently from the active site, so users could gain or lose permissions after a takeover.',
    advice: 'Give the nodes of both sites the same settings.',
  },
  'site.settings-differ': {
    severity: 'data-in-doubt',
    meaning:
      "The standby's nodes have different default settings from the active site's nodes, so the two sites would not retain or accept the same records.",
    advice: 'Give the nodes of both sites the same settings.',
  },
  'site.service-missing': {
    severity: 'stalled',
    meaning: 'The active site uses a service that is not enabled on any node of the standby.',
    advice: "Add the setting that enables the service to the standby's nodes.",
  },
  'site.not-carried-over': {
    severity: 'remark',
    meaning:
      'A cluster link, or another item that the message names, runs at the active site but would not run at the standby after a takeover.',
    advice: 'After a takeover, create the items that the message names at the new active site.',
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
