/** The problems that alerts and the doctor report: what each means, and what to do about it. */
import type { Runbook } from './runbook.ts';
import { serviceRunbooks } from './service-runbooks.ts';

export type { Runbook };

/** The doctor cannot know the record: a consumer stops in all its partitions, and after its last commit. */
const SKIPPING =
  "If the application fails on one record, fix the application. To skip the record instead, stop the application, find the record's topic, partition and offset in the application's error, and run " +
  "`odradek groups reset-offsets GROUP --topic TOPIC:PARTITION --to-offset NEXT`, where NEXT is the record's offset plus one. " +
  'The reset also skips all records between the last committed offset and that record. The command only shows the change until you add `--execute`.';

/** A single bad record is its producer's business, and only gets a line in the broker's log. */
export const REFUSED_BATCHES_MIN = 10;
/** Delayed records may be held up so long, as by a transaction or a change of leaders. */
export const DELAYED_SECONDS_MAX = 60;

export const runbooks = {
  BrokerDown: {
    severity: 'critical',
    meaning:
      'A broker has lost its session with the controller, or was unregistered while it still had replicas. Each partition with a replica on that broker has one fewer replica available.',
    steps: [
      "Read the end of the broker's log, and start the broker again. The broker catches up by itself.",
      'If the broker is running, check that it can reach the controllers, and that its machine is not overloaded.',
      'If the broker will not come back, run `odradek cluster drain --broker ID` to copy its replicas to other brokers, and then `odradek cluster unregister ID` to remove the broker. If no other broker can take the replicas, add a broker first.',
    ],
  },
  BrokerSick: {
    severity: 'critical',
    meaning:
      'A broker is running, but has a problem with its network, disk, processor, clock or open files. Where possible, other brokers lead its partitions and acknowledge writes without waiting for that broker.',
    steps: [
      'Run `odradek doctor`, which says what to check for each cause. Restarting the broker seldom helps.',
      'The cluster uses the broker again automatically once the broker has been healthy for 20 seconds. The wait is longer if the broker has become unhealthy repeatedly.',
      "If the broker's machine must be replaced, run `odradek cluster drain --broker ID` to copy the broker's replicas to other brokers.",
    ],
  },
  BrokerUnreachable: {
    severity: 'critical',
    meaning:
      'A node does not respond, although the controller has not fenced it. Requests from clients to that node wait or fail.',
    steps: [
      'If the node has just stopped or frozen, the controller fences it within seconds, as long as the controller quorum has a majority.',
      "Otherwise, the node's address cannot be reached from the machine that ran this check. Check the network, the node's certificate, and `advertised.listeners` in the node's settings.",
    ],
  },
  NoController: {
    severity: 'critical',
    meaning:
      'No node reports that it is the active controller. Topics cannot be changed, and failed partition leaders are not replaced.',
    steps: [
      'Check that Prometheus reaches the nodes.',
      'Start the controllers that are down: more than half of them must run. `odradek doctor` names the nodes that do not respond.',
    ],
  },
  MajorityLost: {
    severity: 'critical',
    meaning:
      'No leader of the quorum responds: the majority of the voters is down or unreachable. Failed partition leaders are not replaced.',
    steps: [
      'Start the controllers that are down, with their own disks.',
      'The log of any running node names the controllers that the node cannot reach.',
    ],
  },
  VoterAbsent: {
    severity: 'warning',
    meaning:
      'A voter is not taking part in the controller quorum, so the quorum can survive one fewer failure.',
    steps: [
      'Start the absent voter, or check its network.',
      "If the voter is gone permanently or has lost its disk, run `odradek cluster remove-voter ID`. Then add its replacement with `odradek cluster add-voter ID --at HOST:PORT`, using the address of the replacement's controller listener.",
    ],
  },
  ControllerNotVoting: {
    severity: 'warning',
    meaning:
      'A controller runs but is not a voter, as in the middle of a disk replacement. Do not stop another controller now.',
    steps: [
      "With `controller.quorum.auto.join.enable=true`, the controller becomes a voter by itself once it has caught up. If that does not happen, read the controller's log.",
      'Without that setting, add the controller with `odradek cluster add-voter ID --at HOST:PORT`, using the address of its controller listener. If the controller is not needed, stop it instead.',
    ],
  },
  ControllerBehind: {
    severity: 'warning',
    meaning:
      'A controller is not keeping up with the metadata log, so the quorum can survive one fewer failure.',
    steps: [
      '`odradek quorum` shows which controller is behind. Start that controller, or check its disk and its network.',
    ],
  },
  PartitionsOffline: {
    severity: 'critical',
    meaning: 'Partitions have no leader, so they can be neither read nor written.',
    steps: [
      'Start the brokers that hold the replicas of these partitions. `odradek topics describe TOPIC` lists those brokers.',
      '`odradek cluster recover` shows what each partition is waiting for. The same command can also bring the partitions back without the missing brokers.',
      'If the cluster runs Apache Kafka, setting `unclean.leader.election.enable=true` on the topic allows a replica that lacks records to become the leader.',
    ],
  },
  TooFewReplicasInSync: {
    severity: 'critical',
    meaning:
      'Partitions have fewer replicas in sync than `min.insync.replicas`. Producers with `acks=all` are refused.',
    steps: [
      'Bring the missing brokers back. If their disks are full, free some space.',
      "To accept writes in the meantime, with less protection against data loss, lower the topic's `min.insync.replicas`.",
    ],
  },
  ReplicasBehind: {
    severity: 'warning',
    meaning: 'Some replicas are out of sync, although their brokers are running.',
    steps: [
      'If a broker was just restarted, the problem ends when that broker has caught up.',
      'Otherwise, check the disk and the network of the broker whose replicas are behind, and check `follower.replication.throttled.rate`.',
    ],
  },
  ThrottleLeftOver: {
    severity: 'warning',
    meaning:
      'A replication throttle is set although no reassignment runs. It slows down replicas that catch up, and later reassignments.',
    steps: [
      'Remove the throttle with `odradek configs alter TYPE NAME --delete SETTING`. `odradek doctor` prints the command for each setting that must be removed.',
      'If you want a permanent throttle, set the throttle rates for the whole cluster, and set the throttled replicas of the topics to `*`.',
    ],
  },
  ReplicasOffline: {
    severity: 'critical',
    meaning: 'Replicas are offline although their brokers run. They cannot become leader.',
    steps: [
      "The log directory of these replicas has failed or was replaced. Read the broker's log, and run `odradek log dirs`.",
      'If the directory was replaced and held the only replica of a partition, `odradek cluster recover` shows what is lost. `odradek cluster recover --execute` then brings the partition back without the lost records.',
    ],
  },
  NoRoomForReplicas: {
    severity: 'warning',
    meaning:
      'A broker is down, and the other brokers have no room for its replicas. The affected partitions continue with one fewer replica.',
    steps: [
      'Start the broker that is down, or add another broker.',
      'Alternatively, free disk space on the other brokers: `odradek log dirs` shows what uses the space. The controller then copies the replicas automatically.',
    ],
  },
  InternalTopicBelowFactor: {
    severity: 'warning',
    meaning:
      'Internal topics have fewer replicas than configured. Groups, transactions, schemas or connectors depend on these topics.',
    steps: [
      'Start more brokers, or undo the drain of a broker. If the active controller runs Odradek, it then adds the missing replicas, provided that the disks have room.',
      'If the active controller does not run Odradek, add the replicas with `odradek topics alter TOPIC --replication-factor 3`.',
    ],
  },
  InternalTopicExpires: {
    severity: 'critical',
    meaning:
      'Internal topics delete old records instead of compacting them. The offsets, schemas or connector configurations in the deleted records are lost.',
    steps: ['Run `odradek configs alter topic TOPIC --set cleanup.policy=compact`.'],
  },
  SingleReplica: {
    severity: 'warning',
    meaning:
      'Some topics have only one replica, although the cluster has several machines. If the disk with that replica fails, its records are lost.',
    steps: [
      'Add replicas with `odradek topics alter TOPIC --replication-factor 3`, and set `default.replication.factor` for new topics.',
    ],
  },
  UncleanElection: {
    severity: 'critical',
    meaning:
      "A partition's new leader is a replica that was out of sync, or is the partition's only replica and had crashed. Acknowledged records may have been lost.",
    steps: [
      'To find the affected partitions, search for "unclean election" in the log of the node that was the active controller.',
      "Find out why all in-sync replicas had failed. A partition with a single replica has lost nothing if only the broker's process died and its machine kept running, or if the node was stopped after a disk had become full.",
      'In all other cases, have the producers resend the records that they sent around the time of the failure.',
    ],
  },
  CommittedRecordsTruncated: {
    severity: 'critical',
    meaning:
      'A replica had committed records that its leader, or the source cluster of its link, does not have. The broker has removed those records from the log, and keeps them in a separate directory for a time.',
    steps: [
      "Search the node's log for `set aside`. The matching lines name the directories that hold the removed records.",
      'Read the removed records with `odradek log dump`, and resend the records that you still need.',
      'Then delete those directories, which ends this alert.',
    ],
  },
  DiskAlmostFull: {
    severity: 'critical',
    meaning: 'Less than 10% of a disk is free. A broker cannot write records to a full disk.',
    steps: [
      '`odradek log dirs` shows how much space the replicas use. Any other used space belongs to other programs, or to directories whose names end in `-stray`.',
      'Lower `retention.ms` of the largest topics, or enlarge the disk. `retention.bytes` frees only whole segments.',
      'Retention frees the space only after the next retention check (`log.retention.check.interval.ms`) and a further delay (`file.delete.delay.ms`).',
      'If other brokers have room, run `odradek cluster balance --execute`. Never delete the files of a running node.',
    ],
  },
  DiskFailed: {
    severity: 'critical',
    meaning:
      'A broker has stopped using a log directory that failed. The replicas in that directory are offline.',
    steps: [
      "Find the error in the broker's log. Free space on the disk or replace the disk, and restart the broker. An empty disk must be formatted first: when you start the broker, it prints the command for that.",
    ],
  },
  LogDamaged: {
    severity: 'critical',
    meaning:
      'A replica has damaged or missing records that have not been repaired yet. Readers of the replica cannot get past those records.',
    steps: [
      'Start all brokers that hold a replica of the partition. The records are then copied automatically from any replica that has them.',
      "If no replica has the records, the broker's log names their offsets, and the command with which you can accept their loss.",
      'Check the disk of the broker.',
    ],
  },
  ReplicasDiffer: {
    severity: 'critical',
    meaning:
      'In-sync replicas of a partition contain different records. The records that consumers get depend on which replica is the leader.',
    steps: [
      'Decide which replica is wrong. `odradek cluster verify TOPIC` compares the replicas again, and `odradek log dump FILE --decoder text` shows the records of a segment on each broker. In a compacted topic, a key that only one replica has may be a key that was deleted.',
      "When `odradek cluster can-stop --broker ID` allows it, stop the broker that holds the wrong replica. Move the partition's folder out of the log directory, and start the broker again. The broker then copies the records from the leader.",
      'Keep the moved folder until you have resent the records that exist only in that folder. This problem is no longer reported soon after the replica is back in sync.',
    ],
  },
  WritesRefused: {
    severity: 'warning',
    meaning:
      'A broker is refusing records, which are lost unless their producer handles the error. If retrying cannot fix the error, this problem is reported until ten minutes after the last refusal.',
    steps: [
      "Search the broker's log for `records of a producer are refused`. The matching lines name the topic, the client and the error. `odradek configs describe topic TOPIC` shows the topic's limits.",
      "If the reason is `timestamp`, compare the clocks of the producer and the broker, and check `message.timestamp.before.max.ms` and `message.timestamp.after.max.ms`. If the reason is `too-large`, raise `max.message.bytes`, or lower the producer's `batch.size`.",
      "If the reason is `invalid`, correct the producer: its records may lack a key in a compacted topic, or may not match the topic's schema. If the reason is `read-only`, the producer is writing to an internal topic, or to a topic that a cluster link copies into this cluster.",
      'If the reason is `too-few-replicas`, `storage` or `timeout`, producers retry for a limited time. Check the followers and the disks.',
    ],
  },
  GroupStuck: {
    severity: 'warning',
    meaning:
      'A consumer group has members and unread records, but its committed offsets are not advancing.',
    steps: [
      "`odradek groups describe GROUP` shows which member the partition is assigned to. Read that member's log.",
      "If the partition is assigned to no member, the group no longer reads the topic: remove the group's offsets with `odradek groups delete-offsets GROUP --topic TOPIC`. A consumer with `read_committed` may be waiting behind an open transaction, or may have moved past aborted records without committing its new position.",
      SKIPPING,
    ],
  },
  GroupKeepsFailing: {
    severity: 'warning',
    meaning: 'The members of a group keep joining and leaving, and have never committed an offset.',
    steps: [
      "Read the log of the group's application. The application probably crashes while it starts.",
      SKIPPING,
    ],
  },
  GroupHasNoOffset: {
    severity: 'warning',
    meaning:
      'Records arrive in a partition that a group reads, but the group has never committed an offset there.',
    steps: [
      "`odradek groups describe GROUP` shows which member the partition is assigned to. Read that member's log.",
      SKIPPING,
      "If the application stores its position outside Kafka, have it commit offsets too, so that the group's lag is visible.",
    ],
  },
  GroupAbandoned: {
    severity: 'warning',
    meaning:
      'A consumer group has no members, or its members keep exiting, while new records arrive and stay unread.',
    steps: [
      "Start the group's application again, and read its log to see why it exited. If the application is a batch job, it catches up at its next run.",
      SKIPPING,
      'If the group is not needed, delete it with `odradek groups delete GROUP`.',
    ],
  },
  StreamsNotReady: {
    severity: 'warning',
    meaning:
      'A Streams application has running instances but processes nothing, because a topic that it needs is missing or has the wrong number of partitions.',
    steps: [
      '`odradek streams describe APPLICATION` shows the cause: an input topic is missing or has gained partitions, or creating an internal topic is not allowed.',
      'Create the missing input topic, or deploy a version of the application that repartitions the input. `odradek streams check FILE` shows the partition count to use.',
    ],
  },
  GroupBehind: {
    severity: 'warning',
    meaning:
      'A consumer group is making progress, but records wait more than ten minutes before the group reads them.',
    steps: [
      'Add members to the group, up to one member for each partition.',
      'If only some partitions are behind, look for keys with far more records than others.',
    ],
  },
  GroupAhead: {
    severity: 'critical',
    meaning:
      "A group's committed offset is beyond the end of a partition, which can happen after a restore, an unclean election or the recreation of the topic. The group may skip new records.",
    steps: [
      "Stop the group's members. If nothing was written to the partition since it lost records, move the group's offset to the reported end of the partition: `odradek groups reset-offsets GROUP --topic TOPIC:PARTITION --to-offset END --execute`.",
      'If records were written since the loss, that command would skip them. Instead, use `--to-datetime` with the time of the loss, or `--to-earliest` for a recreated topic.',
      'For a share group, use `kafka-share-groups.sh --reset-offsets`.',
    ],
  },
  GroupMissedRecords: {
    severity: 'warning',
    meaning: 'Records were deleted before a group had read them.',
    steps: [
      "Raise the topic's retention, or keep the group running.",
      'If the group is not needed, delete it with `odradek groups delete GROUP`.',
    ],
  },
  ConsumerOvertaken: {
    severity: 'warning',
    meaning:
      'A consumer has requested records that were already deleted, and may have continued without those records.',
    steps: [
      "`odradek configs describe topic TOPIC` shows the topic's retention. Raise `retention.ms` or `retention.bytes`, or make the consumer faster.",
      'The missed records can no longer be read. The log of the broker that leads the partition names the first missed offset. This problem is reported until ten minutes after a consumer last missed records.',
    ],
  },
  ShareGroupStuck: {
    severity: 'warning',
    meaning:
      "A share group has records to process, but is not finishing any of them. The group's members are gone or stuck.",
    steps: [
      "`odradek groups describe GROUP` shows the group's members. Start the members, or read their logs. A single job that takes a long time to process also causes this report.",
      'If the group is not needed, delete it with `odradek groups delete GROUP`.',
    ],
  },
  TransactionHangs: {
    severity: 'critical',
    meaning:
      'A transaction is open in a partition, and no coordinator will end it. Consumers with `read_committed` cannot get past it.',
    steps: [
      "If the transaction's marker was lost together with damaged records, the transaction may have been committed. In that case, save its records before you abort it, and resend them afterwards.",
      'Abort the transaction with `kafka-transactions.sh abort --topic TOPIC --partition PARTITION --start-offset OFFSET`. `odradek doctor` prints this command with the values filled in.',
    ],
  },
  TransactionOpen: {
    severity: 'warning',
    meaning:
      'A transaction has been open for more than five minutes. Consumers with `read_committed` wait behind it.',
    steps: [
      "Restart the transaction's producer. The transaction also ends by itself after the producer's `transaction.timeout.ms`.",
      'To abort the transaction now, run `kafka-transactions.sh forceTerminateTransaction --transactionalId ID`. Never abort the transaction of a Flink job that will be restored, because the job would lose the records of that transaction.',
    ],
  },
  TransactionDoesNotEnd: {
    severity: 'critical',
    meaning:
      "A transaction is past its timeout, but a partition does not accept the marker that would end the transaction. The transaction's producer and consumers with `read_committed` have to wait.",
    steps: [
      'If a partition has no leader or too few in-sync replicas, fix that first.',
      'After a restore, the broker that coordinates the transaction may log `a transaction marker was refused`, because the partition has seen a higher coordinator epoch. Each restart of the coordinating broker raises the epoch, so restart that broker repeatedly until the transaction ends.',
    ],
  },
  LinkFailed: {
    severity: 'critical',
    meaning:
      'A cluster link has stopped copying some partitions, because their logs in this cluster do not match the logs in the source cluster.',
    steps: [
      '`odradek links describe LINK` names the cause, and what to do.',
      'If the source cluster has lost records, this cluster may hold the only copy of them. Read those records before you let the link continue.',
    ],
  },
  LinkBehind: {
    severity: 'warning',
    meaning:
      'A cluster link is more than a minute behind its source cluster, or its lag is unknown. A failover now would lose the records that have not been copied yet.',
    steps: [
      '`odradek links describe LINK` tells whether the source answers, and whether the link is paused.',
      "A new link first copies all existing records, so wait if the lag is falling. If the lag is growing, raise the link's throttle. For a distant source cluster, raise `max.partition.fetch.bytes`.",
    ],
  },
  LinkMissedRecords: {
    severity: 'warning',
    meaning:
      'The source of a cluster link has deleted records before they were copied. The link has skipped those records and continued with later records.',
    steps: [
      "Raise the topic's retention in the source cluster, or raise the link's throttle so that the link copies faster.",
      '`odradek links describe LINK` names the skipped offsets, and `odradek links recover LINK` clears this report.',
    ],
  },
  LinkCannotSync: {
    severity: 'warning',
    meaning: 'A cluster link cannot copy some topics, settings, group offsets, ACLs or schemas.',
    steps: [
      '`odradek links describe LINK` names each item that cannot be copied, and the reason. The link keeps retrying.',
    ],
  },
  LinkLeftRecordsBehind: {
    severity: 'warning',
    meaning:
      'A linked topic was promoted, so it is no longer copied, but the source cluster has records of that topic that were not copied.',
    steps: [
      'If the number of uncopied records is growing, a producer is still writing to the source cluster. Move that producer to this cluster.',
      '`odradek links describe LINK --partitions` shows the offsets at which you can read those records in the source cluster. This problem is reported until you delete the link or fail back.',
    ],
  },
  DelayedRecordsLate: {
    severity: 'critical',
    meaning:
      'Delayed records, jobs or schedules of a topic have been held up for over a minute. They are not lost.',
    steps: [
      "Search the broker's log for `delayed records cannot be delivered now`. The matching line gives the reason, such as a topic without a leader.",
      "If the log has no such line, a transaction that has written to the topic `__delayed.TOPIC` is still open, and `odradek doctor` names that transaction. Have the producer end the transaction, or wait for the producer's `transaction.timeout.ms`.",
    ],
  },
  DelayedRecordsRefused: {
    severity: 'warning',
    meaning:
      'A delayed record is due, but its topic refuses the record because of its size or its schema. The broker retries the delivery every minute.',
    steps: [
      "Search the broker's log for `a topic refuses a delayed record`. The matching line gives the reason.",
      'Change the topic setting that refuses the record, or cancel the record by its key. `odradek configs describe topic TOPIC` shows the settings. After the change, `odradek doctor` still reports the problem until the next delivery attempt.',
    ],
  },
  SiteWaits: {
    severity: 'critical',
    meaning:
      'Connectors, views and Iceberg tables are on hold. Either the active site cannot reach the other site, which may have taken over, or a takeover has not finished.',
    steps: [
      '`odradek site describe` shows the role of this site, and what the other site has answered.',
      'If you know that the other site has not taken over, run `odradek site go-on` to resume the work at this site. If a site command, such as a failover, was interrupted, run that command again.',
    ],
  },
  SiteNotProtected: {
    severity: 'warning',
    meaning:
      'There is no standby site, or a failover to the standby would lose more than a minute of writes or would break something that works at the active site.',
    steps: [
      '`odradek site drill` shows what a failover would lose or break.',
      'After a failover, set up a new standby site: run `odradek site rejoin` against the site that was lost, or run `odradek site pair` against a new cluster.',
    ],
  },
  NodeOverloaded: {
    severity: 'warning',
    meaning:
      "The thread that handles a node's requests is busy more than 90% of the time, so requests have to wait.",
    steps: [
      'Use more cores with `odradek start --processes auto`, or add brokers.',
      'Have producers send larger batches (`linger.ms`). `odradek debug bundle` collects a profile that shows where the node spends its time.',
    ],
  },
  TooManyOpenFiles: {
    severity: 'warning',
    meaning:
      'A node is near its limit of open files. The node reserves its last file descriptors for its logs and for other nodes, and refuses new client connections.',
    steps: [
      'Raise the limit of open files (`ulimit -n`, `LimitNOFILE`), and look for clients that never close their connections.',
      '`max.connections.per.ip` limits the connections of each address, and can be set while the node runs.',
    ],
  },
  CertificateExpires: {
    severity: 'warning',
    meaning: "A listener's certificate expires within two weeks.",
    steps: [
      'Replace the file that `ssl.keystore.location` names. The node loads the new certificate without a restart.',
    ],
  },
  LoginsFail: {
    severity: 'warning',
    meaning: 'Clients keep failing the TLS handshake or the login at a listener.',
    steps: [
      "The node's log names the addresses of these clients, and the reason for the failures.",
      "If the listener's certificate was just renewed, check that the clients trust its issuer. Otherwise, look for a client with an outdated password.",
    ],
  },
  KeysRefused: {
    severity: 'warning',
    meaning:
      'A listener still uses its previous TLS keys, because the new keys are invalid or untrusted, or the new certificate lacks a name. After a restart, the node would use the new keys or fail to start.',
    steps: [
      "Search the node's log for `cannot reload TLS keys` to find the reason, and correct the key and certificate files.",
      'If you removed a name from the certificate on purpose, restart the node to make it use the new certificate.',
    ],
  },
  RemoteStorageFails: {
    severity: 'warning',
    meaning:
      'Requests to the remote store of tiered storage are failing. Brokers keep their local segments, so their disks fill up, and consumers of remote records have to wait.',
    steps: [
      "Correct the cause that `odradek doctor` names: the remote store's server, `remote.log.storage.url`, the credentials or their permissions. Uploads then resume automatically.",
      "If a broker's disk will fill up before then, enlarge the disk. Lowering `retention.ms` also frees space, but deletes the older remote records too.",
    ],
  },
  RemoteRecordsUnreadable: {
    severity: 'critical',
    meaning:
      "Consumers cannot read some of a partition's records from tiered storage. The usual cause is that objects in the remote store are missing or damaged.",
    steps: [
      'If `remote.log.storage.url` or a mounted file system has changed, change it back. Otherwise, restore the objects in the remote store, and check whether a lifecycle rule of the store deletes them.',
      'To accept the loss, delete the unreadable records and all earlier records with `odradek delete-records TOPIC:PARTITION:OFFSET`. The offset in this command is the offset of the first record to keep.',
    ],
  },
  RemoteStoreNotShared: {
    severity: 'critical',
    meaning:
      "A broker has no remote store, uses a different store from the other brokers, or cannot write to the store. As a partition's leader, that broker cannot serve the segments that other brokers have uploaded.",
    steps: [
      'Give all nodes the same `remote.log.storage.url`. If the URL names a directory, that directory must be on a file system that all nodes share.',
      'If brokers have uploaded to different stores, first copy all objects into the store that you will keep.',
    ],
  },
  BackupOverdue: {
    severity: 'warning',
    meaning: 'The last finished backup of this cluster is older than its `--max-age` allows.',
    steps: [
      'Check that the job that takes the backups still runs on its schedule, and read the output of its last run.',
      'If backups are meant to be this far apart, run the backup command with a larger `--max-age`.',
      'If this cluster needs no more backups, delete the group `odradek-last-backup` with `odradek groups delete GROUP`.',
    ],
  },
  RestoreUnfinished: {
    severity: 'critical',
    meaning:
      'A restore is running or was interrupted. The topics that are being restored may be incomplete, and backups of this cluster fail.',
    steps: [
      'Keep clients away from the topics that are being restored. Groups, connectors, users and ACLs are restored last.',
      'If the restore has stopped, run the same command again, and the restore continues. To abandon the restore, delete the topics that were being restored.',
    ],
  },
  ...serviceRunbooks,
} as const satisfies Record<string, Runbook>;

export type Problem = keyof typeof runbooks;
