/** The problems that the worker reports, whatever the connector is. */
import { problemKind } from '../plugin/problem.ts';

const SEND_AGAIN =
  'Make the source connector send the records again. If that connector captures changes from a database, do this by running odradek connect snapshot.';

export const retrying = problemKind({
  code: 'task.retrying',
  severity: 'stalled',
  subject: 'step',
  meaning:
    "A step of the task, such as writing to the sink's destination or committing offsets, has failed for a reason that may be temporary. The task is retrying that step.",
  advice: 'The task resumes automatically when the cause is gone.',
});

export const restarted = problemKind({
  code: 'task.restarted',
  severity: 'stalled',
  meaning: 'The task was restarted after a failure, and has written nothing since.',
  advice: 'If the task fails again, fix the cause of the failure.',
});

export const slowWrite = problemKind({
  code: 'task.slow-write',
  severity: 'stalled',
  meaning: 'A write has not returned within 30 seconds.',
  advice: 'Check the system that the task writes to, and the network.',
});

export const skipping = problemKind({
  code: 'task.skipping-records',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning: 'Because of `errors.tolerance=all`, 100 or more records in a row were skipped.',
  advice:
    'Check the setting that the message names. To log each skipped record, set errors.log.enable=true.',
});

export const unsafeSetting = problemKind({
  code: 'connector.unknown-setting',
  severity: 'data-in-doubt',
  subject: 'setting',
  meaning:
    "A setting in the connector's stored configuration is unknown to the connector and has no effect. Judging by its name, the setting was meant to filter data or to configure security.",
  advice: 'Correct or remove the setting.',
});

export const topicMissing = problemKind({
  code: 'source.topic-missing',
  severity: 'stalled',
  subject: 'topic',
  meaning:
    'A topic that the source connector writes to was deleted, and the brokers do not create topics automatically.',
  advice: 'Create the topic again.',
});

export const recordsRefused = problemKind({
  code: 'source.records-refused',
  severity: 'data-lost',
  subject: 'topic',
  meaning: 'Because of `errors.tolerance=all`, a record that could not be written was skipped.',
  advice: `Remove the cause. ${SEND_AGAIN}`,
});

export const keysChanged = problemKind({
  code: 'source.keys-changed',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning: 'The format of the keys has changed, so the keys now map to different partitions.',
  advice:
    "A consumer that was lagging may get a key's older records after its newer records. A consumer that uses only the former key fields may mix up rows. Check the data that such consumers have written.",
});

export const logKept = problemKind({
  code: 'source.log-kept',
  severity: 'remark',
  subject: 'slot',
  meaning:
    'A database is retaining its transaction log for a source connector that is paused, stopped or failing.',
  advice: 'The log grows until the connector reads again.',
});

export const tooMuchLogKept = problemKind({
  code: 'source.too-much-log-kept',
  severity: 'remark',
  subject: 'slot',
  meaning:
    'The transaction log that a database retains for a source connector has grown beyond the warning threshold.',
  advice:
    "The retained log can fill the database's disk. Let the connector catch up, or delete the connector and run the statements that odradek connect delete prints.",
});

export const noTopics = problemKind({
  code: 'sink.no-topics',
  severity: 'stalled',
  meaning: 'The sink finds none of its topics.',
  advice: 'Check the topic names, and check that the sink has permission to read the topics.',
});

export const topicDenied = problemKind({
  code: 'sink.topic-denied',
  severity: 'stalled',
  meaning: 'The sink has lost the permission to read a topic.',
  advice:
    'Grant Read on the topic again, or remove the topic from the setting topics or topics.regex.',
});

export const recordsDeleted = problemKind({
  code: 'sink.records-deleted',
  severity: 'data-lost',
  subject: 'partition',
  meaning: 'Records were deleted from a topic, usually by retention, before the sink read them.',
  advice: SEND_AGAIN,
});

export const lateStart = problemKind({
  code: 'sink.late-start',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning:
    'The sink keeps the latest record of each key, but the oldest records of a topic had already been deleted when the sink began to read that topic.',
  advice: SEND_AGAIN,
});

export const topicRecreated = problemKind({
  code: 'sink.topic-recreated',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning: 'A topic was deleted and created again.',
  advice:
    "Any records of the old topic that the sink had not read are lost. Check the data in the sink's destination.",
});

export const partitionsAdded = problemKind({
  code: 'sink.partitions-added',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning:
    'Partitions were added to a topic, so keys have moved to other partitions. The move affects this sink because it keeps the latest record of each key.',
  advice:
    "If the sink was lagging when the partitions were added, older records may have replaced newer ones. Check the data in the sink's destination.",
});

export const replayOutOfOrder = problemKind({
  code: 'sink.replay-out-of-order',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning:
    "The sink keeps the latest record of each key, and the topic's keys have moved to other partitions. The sink is now reading records from before that move, so an older record may replace a newer one.",
  advice: 'When the sink has caught up, empty its destination and take a snapshot of the source.',
});

export const destinationChanged = problemKind({
  code: 'sink.destination-changed',
  severity: 'data-in-doubt',
  meaning:
    'The sink keeps the latest record of each key, and its destination has changed. The sink continues from its stored offsets, instead of reading its topics from the beginning.',
  advice:
    'The new destination lacks the changes that the sink wrote to the old one, unless the two are really the same place under different names. Check the new destination with odradek connect verify, or empty it and reset the offsets of this connector.',
});

export const offsetsDeleted = problemKind({
  code: 'sink.offsets-deleted',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning: "The offsets of the sink's group were deleted.",
  advice:
    "The sink resumes at the position that auto.offset.reset selects, so it may repeat or skip records. Check the data in the sink's destination.",
});

export const lateWrite = problemKind({
  code: 'sink.late-write',
  severity: 'data-in-doubt',
  meaning:
    'A task lost its partitions during a write, and that write may have overwritten newer data.',
  advice:
    "Compare the sink's destination with the source data, or reset the connector's offsets to a point before the late write.",
});

export const pluginProblem = problemKind({
  code: 'plugin.problem',
  severity: 'stalled',
  subject: 'key',
  meaning:
    'A plugin reports a problem without a code. The plugin identifies the problem only by a key, which is a string of its own choice.',
  advice: '',
});

export const pluginPastEvent = problemKind({
  code: 'plugin.past-event',
  severity: 'data-in-doubt',
  subject: 'key',
  meaning:
    'A plugin, or an earlier release of Odradek, has reported a problem that has no code and that survives a restart. The problem is identified only by a key, which is a string that the plugin chose.',
  advice: '',
});
