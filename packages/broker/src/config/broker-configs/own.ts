/**
 * Settings that Kafka does not have. There are few on purpose, and they are only shown to clients if
 * they were set.
 */

import { boolean, int, list, long, string } from '@odradek/world/settings';
import { atLeast, between } from '@odradek/world/settings/validators';
import { processCount } from '../process-count.ts';
import { topicFactors, topicRoles } from '../validators.ts';
import { auditConfigs } from './audit.ts';
import { integrityConfigs } from './integrity.ts';
import { metricsConfigs } from './metrics.ts';
import { serviceConfigs } from './services.ts';
import { tierConfigs } from './tier.ts';

export const ownConfigs = {
  ...auditConfigs,
  ...serviceConfigs,
  ...metricsConfigs,
  ...integrityConfigs,
  ...tierConfigs,
  'java.security.auth.login.config': string(null, 'MEDIUM', {
    internal: true,
    documentation:
      "Java's file of logins, for mechanisms that have none in `sasl.jaas.config`. Taken from KAFKA_OPTS " +
      'where it stands there as `-Djava.security.auth.login.config=FILE`.',
  }),
  'java.security.krb5.conf': string(null, 'MEDIUM', {
    internal: true,
    documentation:
      "The path of `krb5.conf`, if it is not the system's. Taken from `-Djava.security.krb5.conf=FILE` in KAFKA_OPTS.",
  }),
  'num.processes': string('1', 'HIGH', {
    valid: processCount,
    internal: true,
    documentation:
      'How many processes `odradek start` runs on this machine, each of which is a broker of the ' +
      'cluster and uses a core of its own. auto: one for each core.',
  }),
  'num.processes.lowered.factors': list([], 'LOW', {
    internal: true,
    documentation:
      'Written by `odradek start`: the settings of internal topics that it has set to 1, because ' +
      'the processes run on localhost. These replication factors stop counting once other nodes join.',
  }),
  'replica.spread.hosts.enable': boolean(true, 'MEDIUM', {
    internal: true,
    update: 'cluster-wide',
    documentation:
      'Whether the replicas of a partition are put on as many hosts as possible. Brokers with ' +
      'the same advertised host fail together.',
  }),
  'auto.replica.rebalance.enable': boolean(true, 'MEDIUM', {
    internal: true,
    update: 'cluster-wide',
    documentation:
      'Whether the active controller moves replicas and leaders automatically to balance ' +
      'the brokers: when one joins, is gone, or has far more load than the others.',
  }),
  'log.append.linger.ms': int(5, 'MEDIUM', {
    internal: true,
    update: 'cluster-wide',
    valid: between(0, 100),
    documentation:
      'While many small Produce requests arrive, records wait up to this long to be written, ' +
      'replicated and fetched together, unless that slows their producers down. 0 gives the ' +
      'lowest latency, and takes more CPU.',
  }),
  'log.set.aside.retention.ms': long(604_800_000, 'LOW', {
    internal: true,
    update: 'cluster-wide',
    valid: atLeast(-1),
    documentation:
      'How long records are kept that were removed from a log although they may have been ' +
      'acknowledged; -1 sets no limit.',
  }),
  'log.dir.reserved.bytes': long(67_108_864, 'LOW', {
    internal: true,
    update: 'cluster-wide',
    valid: atLeast(0),
    documentation:
      "The space on a log directory's disk that records do not get, so that the node stays up; " +
      'at most a tenth of the disk. With 0 they get all.',
  }),
  'log.set.aside.retention.bytes': long(10_737_418_240, 'LOW', {
    internal: true,
    update: 'cluster-wide',
    valid: atLeast(-1),
    documentation:
      'The size of the records set aside in a log directory beyond which the oldest are ' +
      'deleted; -1 sets no limit.',
  }),
  'auto.replica.rebalance.delay.ms': long(300_000, 'LOW', {
    internal: true,
    update: 'cluster-wide',
    valid: atLeast(1),
    documentation: 'How long an imbalance must last before replicas are moved.',
  }),
  'auto.replica.rebalance.broker.gone.ms': long(3_600_000, 'MEDIUM', {
    internal: true,
    update: 'cluster-wide',
    valid: atLeast(1),
    documentation:
      'How long a broker must be offline before its replicas are moved to others. A broker that ' +
      'was unregistered is gone at once.',
  }),
  'auto.replica.rebalance.bytes.per.second': long(52_428_800, 'MEDIUM', {
    internal: true,
    update: 'cluster-wide',
    valid: atLeast(-1),
    documentation:
      'How many bytes a second each broker may send and receive for replicas that are moved to ' +
      'balance the cluster. 0 or less: as fast as it goes.',
  }),
  'producer.id.from.clock': boolean(true, 'LOW', {
    internal: true,
    documentation:
      "Whether new producer ids are at least the controller's time in milliseconds. Kafka counts from 0, " +
      "so older or empty metadata gives ids out again, and one producer's batches can be dropped as " +
      "duplicates of another's.",
  }),
  'internal.topic.replication.factors': list([], 'LOW', {
    valid: topicFactors,
    internal: true,
    update: 'cluster-wide',
    documentation:
      'Further internal topics, which get their replicas as brokers join. Schema registries and ' +
      'Connect workers add their own topics when they start.',
  }),
  'internal.topic.roles': list([], 'LOW', {
    internal: true,
    update: 'cluster-wide',
    valid: topicRoles,
    documentation:
      'The topics of services, which the doctor, apply, backups and the console treat differently from ' +
      "users' topics. The roles are schemas, connect-configs, connect-offsets and connect-status. " +
      'Schema registries and Connect workers add their own topics when they start.',
  }),
  'auto.replica.rebalance.under.way': string('', 'LOW', {
    internal: true,
    update: 'cluster-wide',
    documentation:
      'What the active controller moves at present to balance the cluster, and has throttled for ' +
      'it. It is written by the controller, for the one after it.',
  }),
} as const;
