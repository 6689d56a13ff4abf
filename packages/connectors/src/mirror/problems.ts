import { problemKind } from '@odradek/connect';

export const copyHasRecords = problemKind({
  code: 'mirror.copy-has-records',
  severity: 'stalled',
  subject: 'topic',
  meaning:
    "A topic is not mirrored, because the corresponding topic in the target cluster already has records that this mirror did not write. Those records may be copies of the source topic's records.",
  advice:
    "To replace the target's topic, delete it, which loses the records that only the target has. To keep its records and append the mirrored ones, add the topic to topics.append. To skip the topic, add it to topics.exclude.",
});

export const topicNotMirrored = problemKind({
  code: 'mirror.topic-not-mirrored',
  severity: 'stalled',
  subject: 'topic',
  meaning:
    'The mirror cannot read a topic in the source cluster, or cannot create or write its copy in the target cluster. The other topics are mirrored.',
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
  advice:
    'Check the settings topics and topics.exclude. A regular expression in these settings must match the whole topic name.',
});

export const settingsNotCopied = problemKind({
  code: 'mirror.settings-not-copied',
  severity: 'remark',
  subject: 'topic',
  meaning:
    "The mirror cannot copy a topic's settings, or cannot copy ACLs, to the target cluster. Records are still mirrored.",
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
  meaning: 'The source cluster deleted records before the mirror had copied them.',
  advice: "Keep the source's retention longer than any outage of the mirror.",
});

export const recordsSkipped = problemKind({
  code: 'mirror.records-skipped',
  severity: 'data-lost',
  subject: 'partition',
  meaning:
    'The target cluster rejects some records, because they are too large, have a timestamp outside the allowed range, or have no key. Later records are still mirrored.',
  advice:
    'The source cluster still has the skipped records. To mirror them, change the setting that makes the target cluster reject them. Then delete the topic in the target cluster, so that the mirror copies the whole topic again. Then acknowledge this problem.',
});

export const schemasCollide = problemKind({
  code: 'mirror.schemas-collide',
  severity: 'data-in-doubt',
  meaning:
    'The registries of the two clusters use the same id for different schemas, so the mirror has stopped copying the topic `_schemas`.',
  advice:
    "The schema id in a copied record may refer to the wrong schema in the target's registry. Mirror into a cluster whose registry is empty. Alternatively, read the copied records with the source's registry, add _schemas to topics.exclude, and acknowledge this problem.",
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
  meaning:
    'The offsets of consumer groups cannot be translated for the target cluster, because the connector has received no offset syncs, which are the records that map source offsets to target offsets.',
  advice:
    "Run the mirror's source connector with the same cluster aliases and offset-syncs.topic.location as this connector.",
});
