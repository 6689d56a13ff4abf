/** The problems that the worker reports, whatever the connector is. */
import { problemKind } from '../plugin/problem.ts';

const SEND_AGAIN =
  'Have the source send the records again: for change capture, with odradek connect snapshot.';

export const retrying = problemKind({
  code: 'task.retrying',
  severity: 'stalled',
  subject: 'step',
  meaning:
    'A step of the task has failed for a reason that may be temporary, and is being retried.',
  advice: 'The task goes on by itself when the cause is gone.',
});

export const restarted = problemKind({
  code: 'task.restarted',
  severity: 'stalled',
  meaning: 'The task was restarted after a failure, and has written nothing since.',
  advice: 'If it fails again, remove the cause of that failure.',
});

export const slowWrite = problemKind({
  code: 'task.slow-write',
  severity: 'stalled',
  meaning: 'A write has not returned within 30 seconds.',
  advice: 'Check the system that it writes to, and the network.',
});

export const skipping = problemKind({
  code: 'task.skipping-records',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning: 'Because of `errors.tolerance=all`, 100 or more records in a row were skipped.',
  advice: 'Check that setting; errors.log.enable=true logs each record that is skipped.',
});

export const unsafeSetting = problemKind({
  code: 'connector.unknown-setting',
  severity: 'data-in-doubt',
  subject: 'setting',
  meaning: 'A stored setting has no effect, although it looks like a filter or like security.',
  advice: 'Correct or remove the setting.',
});

export const topicMissing = problemKind({
  code: 'source.topic-missing',
  severity: 'stalled',
  subject: 'topic',
  meaning: 'A topic of the source was deleted, and the brokers do not create topics.',
  advice: 'Create it again.',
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
    'A reader that was behind may get their earlier records last, and one that uses only the former fields may mix up rows: check its copy.',
});

export const logKept = problemKind({
  code: 'source.log-kept',
  severity: 'remark',
  subject: 'slot',
  meaning: 'A database keeps its log for a source that is paused, stopped or failing.',
  advice: 'The log grows until the connector reads again.',
});

export const tooMuchLogKept = problemKind({
  code: 'source.too-much-log-kept',
  severity: 'remark',
  subject: 'slot',
  meaning: 'A database keeps more of its log for a source than the limit for a warning.',
  advice:
    "This can fill the database's disk. Let the connector catch up, or delete it and run the statements that odradek connect delete prints.",
});

export const noTopics = problemKind({
  code: 'sink.no-topics',
  severity: 'stalled',
  meaning: 'The sink finds none of its topics.',
  advice: "Check the topics' names, and that the sink may read them.",
});

export const topicDenied = problemKind({
  code: 'sink.topic-denied',
  severity: 'stalled',
  meaning: 'The sink has lost the permission to read a topic.',
  advice: 'Grant Read again, or leave that out of topics or topics.regex.',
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
    'A sink that copies by key has started on a topic whose first records had already been deleted.',
  advice: SEND_AGAIN,
});

export const topicRecreated = problemKind({
  code: 'sink.topic-recreated',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning: 'A topic was deleted and created again.',
  advice: 'What the sink had not read of the old one is lost: check the copy.',
});

export const partitionsAdded = problemKind({
  code: 'sink.partitions-added',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning:
    'Partitions were added to a topic that is copied by key, which moves keys to other partitions.',
  advice:
    'If the sink was behind then, older records may have replaced newer ones: check the copy.',
});

export const replayOutOfOrder = problemKind({
  code: 'sink.replay-out-of-order',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning:
    'A sink that copies by key is reading records that were written before their keys moved to other partitions.',
  advice: 'When it has caught up, empty the copy and take a snapshot of the source.',
});

export const destinationChanged = problemKind({
  code: 'sink.destination-changed',
  severity: 'data-in-doubt',
  meaning:
    'A sink that copies by key continues from its stored offsets, but now writes to a different destination.',
  advice:
    'Unless that is the same copy, it lacks the changes that went there: check it with odradek connect verify, or empty it and reset the offsets of this connector.',
});

export const offsetsDeleted = problemKind({
  code: 'sink.offsets-deleted',
  severity: 'data-in-doubt',
  subject: 'topic',
  meaning: "The offsets of the sink's group were deleted.",
  advice:
    'The sink goes on by auto.offset.reset, so it may repeat or skip records: check the copy.',
});

export const lateWrite = problemKind({
  code: 'sink.late-write',
  severity: 'data-in-doubt',
  meaning: 'A task lost its partitions during a write, which may have replaced newer data.',
  advice: "Compare the copy, or reset the connector's offsets to before that time.",
});

export const pluginProblem = problemKind({
  code: 'plugin.problem',
  severity: 'stalled',
  subject: 'key',
  meaning: 'A plugin reports a problem without a code.',
  advice: '',
});

export const pluginPastEvent = problemKind({
  code: 'plugin.past-event',
  severity: 'data-in-doubt',
  subject: 'key',
  meaning: 'A plugin or an earlier release has reported a lasting problem without a code.',
  advice: '',
});
