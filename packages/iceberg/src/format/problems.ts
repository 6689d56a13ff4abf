/** The causes for which a table is not written. The subject of each is a topic. */
import { problemCatalog } from '@odradek/world/problems';

const stalled = { severity: 'stalled', subject: 'topic' } as const;

export const tableProblems = problemCatalog({
  'iceberg.rolled-back': {
    ...stalled,
    meaning: 'Another engine has rolled the table back.',
    advice:
      'The sink goes on at the offsets of that snapshot. If it has none, the message says what to do.',
  },
  'iceberg.fenced': {
    ...stalled,
    meaning: 'Another task has taken the table.',
    advice:
      'This is normal after a rebalance. If it repeats, two connectors write the same table: stop one.',
  },
  'iceberg.commit-conflict': {
    ...stalled,
    meaning: 'Other writers keep changing the table during commits.',
    advice: 'The sink tries again. If it lasts, let other engines maintain the table less often.',
  },
  'iceberg.commit-unconfirmed': {
    ...stalled,
    meaning: 'A commit has succeeded, although the catalog did not confirm it.',
    advice:
      'The sink goes on after that commit, and writes no record twice. If it repeats, check the catalog.',
  },
  'iceberg.table-gone': {
    ...stalled,
    meaning: 'The table was dropped or replaced while the sink used it.',
    advice: 'The sink opens the table of that name again, or creates it if it may.',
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
      'Check iceberg.catalog.credential or iceberg.catalog.token, and what the catalog allows that user.',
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
    advice: 'Restore the file, or roll the table back to a snapshot without it.',
  },
  'iceberg.topic-changed': {
    ...stalled,
    meaning: "The topic was recreated or has lost records, so the table's offsets do not apply.",
    advice:
      'If the sink does not go on by itself, write to a new table, or set iceberg.offset.reset.',
  },
  'iceberg.topic-unavailable': {
    ...stalled,
    meaning: 'The topic cannot be read.',
    advice: "Check the brokers, and the sink's ACLs. The sink keeps trying.",
  },
  'iceberg.registry-failed': {
    ...stalled,
    meaning: "The schema registry does not return one of the topic's schemas.",
    advice: 'Check the registry, and the login for it. The sink keeps trying.',
  },
  'iceberg.needs-change': {
    ...stalled,
    meaning:
      "The table cannot be written until you change the table, its topic or the sink's settings.",
    advice: 'The sink goes on by itself after that change.',
  },
});

export type TableProblemCode = keyof typeof tableProblems;
