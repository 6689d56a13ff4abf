/** The problems of cluster links. In advice, `LINK` stands for the name of the link. */
import type { CopyProblemCode } from '@odradek/wire/links';
import { type ProblemCatalog, problemCatalog } from '@odradek/world/problems';

const KEEP_OR_COPY =
  "To keep the copy and write to it, run odradek links fail-over LINK --topics TOPIC. To copy the source's topic instead, run odradek links fail-back LINK --topics TOPIC after that, or delete the one here.";
const RECOVER =
  'odradek links recover LINK shows the records that differ, and sets them aside with --discard.';
const AT_RISK = 'A failover now would lose what came since.';

export const linkProblems = problemCatalog({
  'link.source-topic-deleted': {
    severity: 'stalled',
    meaning: 'A linked topic was deleted at the source.',
    advice: KEEP_OR_COPY,
  },
  'link.source-topic-recreated': {
    severity: 'stalled',
    meaning: 'A linked topic was recreated at the source, or the source is another cluster.',
    advice: KEEP_OR_COPY,
  },
  'link.source-lost-records': {
    severity: 'data-in-doubt',
    meaning: 'The source has lost or replaced records that the copy has.',
    advice: RECOVER,
    details: ['divergedOffset'],
  },
  'link.local-records': {
    severity: 'data-in-doubt',
    meaning:
      'The copy has records that were written in this cluster, and are not known to be at the source.',
    advice: RECOVER,
    details: ['divergedOffset'],
  },
  'link.tombstones-missed': {
    severity: 'data-in-doubt',
    meaning:
      'The copy of a compacted topic is older than delete.retention.ms, so it may have keys that the source has deleted.',
    advice: RECOVER,
    details: ['divergedOffset'],
  },
  'link.first-records-deleted': {
    severity: 'data-in-doubt',
    meaning:
      'A site that was replaced has deleted records that the active site still has, so the replaced site must copy the affected partition again.',
    advice: 'Run odradek site rejoin against this site.',
  },
  'link.settings-unusable': {
    severity: 'stalled',
    meaning:
      "A broker cannot use the link's settings, for example because it lacks a file that they name.",
    advice: 'Correct that on the broker, or change the settings with odradek links alter LINK.',
  },
  'link.access-denied': {
    severity: 'stalled',
    meaning: "A cluster refuses the link's login, or does not let it read a topic.",
    advice: `${AT_RISK} Check the link's credentials, and the ACLs of its user.`,
  },
  'link.copy-interrupted': {
    severity: 'stalled',
    meaning:
      'An attempt to copy has failed, usually because the source does not respond or has no leader. The link tries again.',
    advice: `${AT_RISK} Check the source and the network.`,
  },
  'link.damaged-batch': {
    severity: 'stalled',
    meaning: 'The link has read a damaged batch, and cannot get past it.',
    advice: `${AT_RISK} Check the log of that partition at the source.`,
  },
  'link.cannot-append': {
    severity: 'stalled',
    meaning: 'This cluster does not accept the records of the source.',
    advice: `${AT_RISK} Check the in-sync replicas and the disks of this cluster.`,
  },
  'link.leader-silent': {
    severity: 'stalled',
    meaning:
      'The leader of a linked partition in this cluster has not reported, so its lag is unknown.',
    advice: 'Check the brokers of this cluster with odradek doctor.',
  },
  'link.paused': {
    severity: 'stalled',
    meaning: 'A paused topic is more than a minute behind its source.',
    advice: `${AT_RISK} odradek links resume LINK lets it go on.`,
  },
  'link.behind': {
    severity: 'stalled',
    meaning: 'A copy is more than a minute behind its source, although nothing fails.',
    advice: `${AT_RISK} Check the source, the network and the throttle; a new link needs time for its first copy.`,
  },
  'link.records-missed': {
    severity: 'data-lost',
    meaning: 'The source has deleted records before they were copied.',
    advice:
      "Raise the retention at the source, or the link's throttle. odradek links recover LINK clears this.",
    details: ['missed'],
  },
  'link.records-left-behind': {
    severity: 'data-in-doubt',
    meaning: 'The source of a promoted topic has records that were not copied.',
    advice:
      'Move the producers that still write there. odradek links describe --partitions shows from where to read those records at the source.',
  },
  'link.sync-incomplete': {
    severity: 'stalled',
    meaning: 'The link cannot copy some topics, settings, group offsets, ACLs or schemas.',
    advice: 'The link tries again. odradek links alter LINK changes its settings.',
  },
  'link.topic-is-original': {
    severity: 'stalled',
    meaning:
      "A topic is not copied, because the source's topic is a promoted copy of this cluster's topic, and this cluster still accepts writes to the original.",
    advice: 'Run odradek links fail-back LINK.',
  },
  'link.topic-is-wider': {
    severity: 'stalled',
    meaning:
      'A topic is not copied, because this cluster has a topic with the same name and more partitions.',
    advice: 'Add them to topics.exclude, or delete them here.',
  },
  'link.topic-exists': {
    severity: 'stalled',
    meaning: 'A topic is not copied, because this cluster has its own topic with the same name.',
    advice:
      'Add them to topics.exclude, or delete them here. If they began as the same topic, run odradek links fail-back LINK --topics TOPIC.',
  },
  'link.unclassified': {
    severity: 'stalled',
    meaning:
      'A broker of another release reports a problem without a code that this release knows.',
    advice: 'The message names the cause, and docs/operate/links.md says what to do about each.',
  },
}) satisfies ProblemCatalog<CopyProblemCode>;
