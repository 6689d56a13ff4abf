/**
 * The audit log: its destinations and its extent. Kafka does not have these settings, so they are only
 * shown to clients if they were set. None can change while the node runs: only those who write the
 * node's configuration determine what is audited, not clients that may alter configs.
 */

import { boolean, INT_MAX, int, long, short, string } from '@odradek/world/settings';
import { atLeast, between } from '@odradek/world/settings/validators';
import { auditSample } from '../audit-sample.ts';

const MEBIBYTE = 1024 * 1024;
/** Larger than any line. */
const BYTES_MIN = 64 * 1024;

export const auditConfigs = {
  'audit.log.file': string('', 'MEDIUM', {
    internal: true,
    documentation: 'The file of the audit log, with one JSON object on each line. Empty: none.',
  }),
  'audit.log.file.max.bytes': long(100 * MEBIBYTE, 'LOW', {
    valid: atLeast(BYTES_MIN),
    internal: true,
    documentation: 'The size at which the audit file is rotated to FILE.1.',
  }),
  'audit.log.file.max.count': int(10, 'LOW', {
    valid: between(1, 1000),
    internal: true,
    documentation: 'How many files are kept, the present one included.',
  }),
  'audit.log.topic.enable': boolean(false, 'MEDIUM', {
    internal: true,
    documentation: 'Whether the audit log is written to the topic __odradek_audit.',
  }),
  'audit.log.topic.num.partitions': int(3, 'LOW', {
    valid: atLeast(1),
    internal: true,
    documentation: 'The number of partitions of the audit topic.',
  }),
  'audit.log.topic.replication.factor': short(3, 'LOW', {
    valid: atLeast(1),
    internal: true,
    documentation: 'Replicas of each of its partitions; fewer where there are fewer nodes.',
  }),
  'audit.log.sample': string('', 'LOW', {
    valid: auditSample,
    internal: true,
    documentation:
      'Non-administrative APIs to audit, each with the N of "one request in N", such as ' +
      'Produce:100,Fetch:1000. Denied requests are always audited.',
  }),
  'audit.log.excluded.principals': string('', 'LOW', {
    internal: true,
    documentation:
      'Principals, separated by semicolons, of which only denied and failed requests are audited.',
  }),
  'audit.log.queue.max.bytes': int(4 * MEBIBYTE, 'LOW', {
    valid: between(BYTES_MIN, INT_MAX),
    internal: true,
    documentation:
      'The size of the queue for the audit file, and of that for the topic. Further lines are dropped and counted: ' +
      'no request ever waits for its audit.',
  }),
} as const;
