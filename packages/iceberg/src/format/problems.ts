/** The causes for which a table is not written. The subject of each is a topic. */
import { problemCatalog } from '@odradek/world/problems';

const stalled = { severity: 'stalled', subject: 'topic' } as const;

export const tableProblems = problemCatalog({
  'iceberg.rolled-back': {
    ...stalled,
    meaning: 'Another engine has rolled the table back.',
    advice:
      "The sink resumes from the offsets in the snapshot that the table was rolled back to. If that snapshot has no offsets, the problem's message says what to do.",
  },
  'iceberg.fenced': {
    ...stalled,
    meaning: 'Another sink task has taken over writing to the table.',
    advice:
      'This problem is normal after a rebalance. If the problem recurs, two connectors are writing to the same table, and you should stop one of them.',
  },
  'iceberg.commit-conflict': {
    ...stalled,
    meaning: 'Other writers keep changing the table during commits.',
    advice:
      'The sink tries again. If the conflicts continue, run the table maintenance of other query engines less often.',
  },
  'iceberg.commit-unconfirmed': {
    ...stalled,
    meaning: 'A commit has succeeded, although the catalog did not confirm it.',
    advice:
      'The sink resumes after that commit, and writes no record twice. If the problem recurs, check the catalog.',
  },
  'iceberg.table-gone': {
    ...stalled,
    meaning: 'The table was dropped or replaced while the sink used it.',
    advice:
      'The sink opens the table that now has that name, or creates the table if it is allowed to.',
  },
  'iceberg.catalog-unavailable': {
    ...stalled,
    meaning: 'The REST catalog does not respond, is overloaded, or fails with a server error.',
    advice: 'Check the catalog and the network. The sink keeps trying.',
  },
  'iceberg.catalog-denied': {
    ...stalled,
    meaning: "The REST catalog refuses the sink's login, or denies the sink a permission.",
    advice:
      'Check iceberg.catalog.credential or iceberg.catalog.token, and the permissions that the catalog grants to that login.',
  },
  'iceberg.catalog-refused': {
    ...stalled,
    meaning: 'The REST catalog refuses a request, or does not respond as the protocol says.',
    advice: "Check iceberg.catalog.uri, iceberg.catalog.warehouse and the catalog's log.",
  },
  'iceberg.store-failed': {
    ...stalled,
    meaning: 'A request to the directory or bucket of the table has failed.',
    advice: 'Check the store and its credentials. The sink keeps trying.',
  },
  'iceberg.file-unreadable': {
    ...stalled,
    meaning: 'A file that the table refers to is missing or damaged.',
    advice: 'Restore the file, or roll the table back to a snapshot that does not use the file.',
  },
  'iceberg.topic-changed': {
    ...stalled,
    meaning:
      'The topic was recreated or has lost records, so the offsets that are stored in the table are no longer valid.',
    advice:
      'If the sink does not resume automatically, write to a new table, or set iceberg.offset.reset.',
  },
  'iceberg.topic-unavailable': {
    ...stalled,
    meaning: 'The topic cannot be read.',
    advice: "Check the brokers, and the sink's ACLs. The sink keeps trying.",
  },
  'iceberg.registry-failed': {
    ...stalled,
    meaning: "The schema registry does not return one of the topic's schemas.",
    advice:
      "Check the schema registry, and the sink's credentials for the registry. The sink keeps trying.",
  },
  'iceberg.needs-change': {
    ...stalled,
    meaning:
      "The table cannot be written until you change the table, its topic or the sink's settings.",
    advice: 'The sink resumes automatically once you have made the change.',
  },
});

export type TableProblemCode = keyof typeof tableProblems;
