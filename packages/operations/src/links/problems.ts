/** The problems of cluster links. In advice, `LINK` stands for the name of the link. */
import type { CopyProblemCode } from '@odradek/wire/links';
import { type ProblemCatalog, problemCatalog } from '@odradek/world/problems';

const KEEP_OR_COPY =
  "To keep the copy and write to it, run odradek links fail-over LINK --topics TOPIC. To copy the source's topic instead, either delete the topic in this cluster, or run that same fail-over command and then odradek links fail-back LINK --topics TOPIC.";
const RECOVER =
  'Run odradek links recover LINK to see the records that differ. Then run the command again with --discard, which sets those records aside in separate files.';
const AT_RISK = 'A failover now would lose the records that have not been copied yet.';

export const linkProblems = problemCatalog({
  'link.source-topic-deleted': {
    severity: 'stalled',
    meaning: 'A linked topic was deleted at the source.',
    advice: KEEP_OR_COPY,
  },
  'link.source-topic-recreated': {
    severity: 'stalled',
    meaning:
      "A linked topic was recreated at the source, or the link's source is now a different cluster.",
    advice: KEEP_OR_COPY,
  },
  'link.source-lost-records': {
    severity: 'data-in-doubt',
    meaning:
      'The source cluster has lost or replaced records that the link had already copied to this cluster.',
    advice: RECOVER,
    details: ['divergedOffset'],
  },
  'link.local-records': {
    severity: 'data-in-doubt',
    meaning:
      "This cluster's copy of a topic has records that were written here, not copied by the link. The source cluster may not have those records.",
    advice: RECOVER,
    details: ['divergedOffset'],
  },
  'link.tombstones-missed': {
    severity: 'data-in-doubt',
    meaning:
      'The copy of a compacted topic was last written more than delete.retention.ms ago. It may have missed tombstones, and so may still have keys that the source cluster has deleted.',
    advice: RECOVER,
    details: ['divergedOffset'],
  },
  'link.first-records-deleted': {
    severity: 'data-in-doubt',
    meaning:
      'The former active site has deleted records that the current active site still has, so the former active site must copy the affected partition again.',
    advice: 'Run odradek site rejoin against the former active site.',
  },
  'link.settings-unusable': {
    severity: 'stalled',
    meaning:
      "A broker cannot use the link's settings, for example because it lacks a file that they name.",
    advice: 'Fix the cause on the broker, or change the settings with odradek links alter LINK.',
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
    advice: `${AT_RISK} Check the source cluster and the network.`,
  },
  'link.damaged-batch': {
    severity: 'stalled',
    meaning:
      'The link has read a corrupt record batch from the source cluster, and cannot copy the records that follow that batch.',
    advice: `${AT_RISK} Check the log of that partition at the source.`,
  },
  'link.cannot-append': {
    severity: 'stalled',
    meaning: 'This cluster cannot append the records that the link copies from the source cluster.',
    advice: `${AT_RISK} Check the in-sync replicas and the disks of this cluster.`,
  },
  'link.leader-silent': {
    severity: 'stalled',
    meaning:
      "The leader of a linked partition in this cluster has not reported its progress, so the partition's lag is unknown.",
    advice: 'Check the brokers of this cluster with odradek doctor.',
  },
  'link.paused': {
    severity: 'stalled',
    meaning:
      'The copying of a linked topic is paused, and the copy is more than a minute behind the source topic.',
    advice: `${AT_RISK} To resume copying, run odradek links resume LINK.`,
  },
  'link.behind': {
    severity: 'stalled',
    meaning:
      'A linked topic is more than a minute behind its source, although the link reports no errors.',
    advice: `${AT_RISK} Check the source cluster, the network and the link's throttle. A new link needs time to copy the existing records.`,
  },
  'link.records-missed': {
    severity: 'data-lost',
    meaning: 'The source cluster deleted records before the link had copied them.',
    advice:
      "Raise the topic's retention in the source cluster, or raise the link's throttle limit so that the link copies faster. To clear this problem, run odradek links recover LINK.",
    details: ['missed'],
  },
  'link.records-left-behind': {
    severity: 'data-in-doubt',
    meaning:
      'A linked topic was promoted to a writable topic, but the topic in the source cluster has records that the link did not copy.',
    advice:
      'If any producers still write to the source cluster, point them at this cluster. Run odradek links describe --partitions to see where the uncopied records begin at the source.',
  },
  'link.sync-incomplete': {
    severity: 'stalled',
    meaning: 'The link cannot copy some topics, settings, group offsets, ACLs or schemas.',
    advice: "The link tries again. To change the link's settings, run odradek links alter LINK.",
  },
  'link.topic-is-original': {
    severity: 'stalled',
    meaning:
      'A topic is not copied, because this cluster has the original topic and still accepts writes to it. The topic in the source cluster began as a copy of that original, and was later promoted.',
    advice: 'Run odradek links fail-back LINK.',
  },
  'link.topic-is-wider': {
    severity: 'stalled',
    meaning:
      'A topic is not copied, because this cluster has a topic with the same name and more partitions.',
    advice: 'Add the affected topics to topics.exclude, or delete them in this cluster.',
  },
  'link.topic-exists': {
    severity: 'stalled',
    meaning: 'A topic is not copied, because this cluster has its own topic with the same name.',
    advice:
      'Add the affected topics to topics.exclude, or delete them in this cluster. If one of the two topics was originally a copy of the other, run odradek links fail-back LINK --topics TOPIC.',
  },
  'link.unclassified': {
    severity: 'stalled',
    meaning:
      'A broker that runs another release reports a problem whose code is missing or is unknown to this release.',
    advice:
      'The message names the cause, and docs/operate/links.md says what to do about each cause.',
  },
}) satisfies ProblemCatalog<CopyProblemCode>;
