import { problemKind } from '@odradek/connect';

export const copyHasRecords = problemKind({
  code: 'mirror.copy-has-records',
  severity: 'stalled',
  subject: 'topic',
  meaning:
    "The topic is not mirrored, because its copy has records that this mirror has not written. Those records may be the same as the source topic's records.",
  advice:
    "To replace the target's topic, delete it, which loses the records that only the target has. To keep its records and append the mirrored ones, add the topic to topics.append. To skip the topic, add it to topics.exclude.",
});

export const topicNotMirrored = problemKind({
  code: 'mirror.topic-not-mirrored',
  severity: 'stalled',
  subject: 'topic',
  meaning:
    'The topic cannot be read, or its copy cannot be created or written. The other topics are mirrored.',
  advice:
    'Once you remove the cause, the topic catches up by itself. To skip the topic instead, add it to topics.exclude.',
});

export const looksLikeCopy = problemKind({
  code: 'mirror.looks-like-copy',
  severity: 'stalled',
  meaning:
    'Some topics are not mirrored because their names look like copies of topics in the target cluster, although the target has no such topics.',
  advice: 'Give the target another alias, or add these topics to topics.exclude.',
});

export const noTopics = problemKind({
  code: 'mirror.no-topics',
  severity: 'stalled',
  meaning: 'The setting `topics` matches no topic of either cluster.',
  advice: 'Check the settings topics and topics.exclude. A pattern must match the whole name.',
});

export const settingsNotCopied = problemKind({
  code: 'mirror.settings-not-copied',
  severity: 'remark',
  subject: 'topic',
  meaning: 'The settings of a topic, or the ACLs, cannot be copied. Records are still mirrored.',
  advice:
    'Remove the cause, or stop copying these settings or ACLs with config.properties.exclude, sync.topic.configs.enabled or sync.topic.acls.enabled.',
});

export const sourceUnreadable = problemKind({
  code: 'mirror.source-unreadable',
  severity: 'stalled',
  meaning: 'The source cluster, or some of its partitions, cannot be read.',
  advice: 'Check the source cluster and the network. The mirror keeps trying.',
});

export const recordsExpired = problemKind({
  code: 'mirror.records-expired',
  severity: 'data-lost',
  subject: 'partition',
  meaning: 'The source deleted records before they were copied.',
  advice: "Keep the source's retention longer than any outage of the mirror.",
});

export const recordsSkipped = problemKind({
  code: 'mirror.records-skipped',
  severity: 'data-lost',
  subject: 'partition',
  meaning:
    'The target does not accept some records, because of their size, their timestamp or a missing key. Later records are still mirrored.',
  advice:
    "The source cluster still has the skipped records. To mirror them, change the setting that refuses them and delete the target's topic, which the mirror then fills again. Then acknowledge this problem.",
});

export const schemasCollide = problemKind({
  code: 'mirror.schemas-collide',
  severity: 'data-in-doubt',
  meaning:
    'The registries of the two clusters use one id for different schemas, so `_schemas` is not mirrored any further.',
  advice:
    "Copied records may name the wrong schema in the target's registry. Mirror into a cluster whose registry is empty. Alternatively, read the copied records with the source's registry, add _schemas to topics.exclude, and acknowledge this problem.",
});

export const groupNotMoved = problemKind({
  code: 'mirror.group-not-moved',
  severity: 'stalled',
  subject: 'group',
  meaning:
    "A consumer group's offsets in the target cluster are not being kept in step with its offsets in the source cluster.",
  advice:
    "Before you move the group to the target cluster, remove the cause or reset the group's offsets there.",
});

export const noOffsetSyncs = problemKind({
  code: 'mirror.no-offset-syncs',
  severity: 'stalled',
  meaning: 'The offsets of groups cannot be translated, because no offset syncs have arrived.',
  advice:
    "Run the mirror's source connector with the same cluster aliases and offset-syncs.topic.location as this connector.",
});
