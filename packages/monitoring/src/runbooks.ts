/** The problems that alerts and the doctor report: what each means, and what to do about it. */
import type { Runbook } from './runbook.ts';
import { serviceRunbooks } from './service-runbooks.ts';

export type { Runbook };

/** The doctor cannot know the record: a consumer stops in all its partitions, and after its last commit. */
const SKIPPING =
  "If it fails on one record, fix the application. To skip the record, stop it, take the record's place from its error, and run " +
  '`odradek groups reset-offsets GROUP --topic TOPIC:PARTITION --to-offset NEXT` with the offset after it. ' +
  'That also skips what lies between the last commit and the record. `--execute` applies it.';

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
      'Read the end of its log, and start it again. It catches up by itself.',
      'If it runs, check that it reaches the controllers, and that its machine is not overloaded.',
      'If it will not come back, `odradek cluster drain --broker ID` copies its replicas to other brokers, and `odradek cluster unregister ID` then removes it. If no other broker can take them, add one first.',
    ],
  },
  BrokerSick: {
    severity: 'critical',
    meaning:
      'A broker is running, but has a problem with its network, disk, processor, clock or open files. Where possible, other brokers lead its partitions and acknowledge writes without waiting for that broker.',
    steps: [
      '`odradek doctor` says what to check for each cause. A restart seldom helps.',
      'The broker comes back by itself once it has been well for 20 seconds, or longer after a relapse.',
      'If its machine must be replaced, `odradek cluster drain --broker ID` copies its replicas to other brokers.',
    ],
  },
  BrokerUnreachable: {
    severity: 'critical',
    meaning:
      'A node does not respond, although the controller has not fenced it. Requests from clients to that node wait or fail.',
    steps: [
      'If it has just stopped or frozen, the controller takes it out within seconds, as long as the quorum has a majority.',
      'Otherwise its address cannot be reached from here. Check the network, its certificate, and `advertised.listeners` in its settings.',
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
      'The log of a running node names those that it cannot reach.',
    ],
  },
  VoterAbsent: {
    severity: 'warning',
    meaning:
      'A voter is not taking part in the controller quorum, so the quorum can survive one fewer failure.',
    steps: [
      'Start it, or check its network.',
      'If it is gone or has lost its disk, run `odradek cluster remove-voter ID`, and for its replacement `odradek cluster add-voter ID --at HOST:PORT`, with the address of the controller listener.',
    ],
  },
  ControllerNotVoting: {
    severity: 'warning',
    meaning:
      'A controller runs but is not a voter, as in the middle of a disk replacement. Do not stop another controller now.',
    steps: [
      'With `controller.quorum.auto.join.enable=true`, it joins once it has caught up. If it does not, read its log.',
      'Otherwise add it with `odradek cluster add-voter ID --at HOST:PORT` and the address of its controller listener, or stop it if it is not needed.',
    ],
  },
  ControllerBehind: {
    severity: 'warning',
    meaning:
      'A controller is not keeping up with the metadata log, so the quorum can survive one fewer failure.',
    steps: ['`odradek quorum` shows which one. Start it, or check its disk and its network.'],
  },
  PartitionsOffline: {
    severity: 'critical',
    meaning: 'Partitions have no leader, so they can be neither read nor written.',
    steps: [
      'Start the brokers that have their replicas; `odradek topics describe TOPIC` lists them.',
      '`odradek cluster recover` shows what the partitions wait for, and can go on without those brokers.',
      'With Apache Kafka, `unclean.leader.election.enable=true` on the topic lets a replica lead that lacks records.',
    ],
  },
  TooFewReplicasInSync: {
    severity: 'critical',
    meaning:
      'Partitions have fewer replicas in sync than `min.insync.replicas`. Producers with `acks=all` are refused.',
    steps: [
      'Bring the missing brokers back, or free their disks if those are full.',
      "To write meanwhile, with less safety, lower the topic's `min.insync.replicas`.",
    ],
  },
  ReplicasBehind: {
    severity: 'warning',
    meaning: 'Some replicas are out of sync, although their brokers are running.',
    steps: [
      'After a restart, this ends when the broker has caught up.',
      "Otherwise check that broker's disk and network, and `follower.replication.throttled.rate`.",
    ],
  },
  ThrottleLeftOver: {
    severity: 'warning',
    meaning:
      'A replication throttle is set although no reassignment runs. It slows down replicas that catch up, and later reassignments.',
    steps: [
      'Remove it with `odradek configs alter TYPE NAME --delete SETTING`. The doctor shows all such commands.',
      'For a permanent throttle, set the rates for the whole cluster, and `*` as the throttled replicas of topics.',
    ],
  },
  ReplicasOffline: {
    severity: 'critical',
    meaning: 'Replicas are offline although their brokers run. They cannot become leader.',
    steps: [
      "Their log directory has failed or was replaced: see the broker's log, and `odradek log dirs`.",
      'If it was replaced, and had the only replica of a partition, `odradek cluster recover` shows what is lost, and `odradek cluster recover --execute` goes on without it.',
    ],
  },
  NoRoomForReplicas: {
    severity: 'warning',
    meaning:
      'A broker is down, and the other brokers have no room for its replicas. The affected partitions continue with one fewer replica.',
    steps: [
      'Start that broker again, or add another one.',
      'Or make room: `odradek log dirs` shows what takes the space. The controller then copies the replicas by itself.',
    ],
  },
  InternalTopicBelowFactor: {
    severity: 'warning',
    meaning:
      'Internal topics have fewer replicas than configured. Groups, transactions, schemas or connectors depend on these topics.',
    steps: [
      "Start more brokers, or undo a drain. Odradek's controller then adds the replicas, if the disks have room.",
      'Under another controller, add them with `odradek topics alter TOPIC --replication-factor 3`.',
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
      'The log of the node that was the active controller names the partitions: search it for "unclean election".',
      'Find out why all replicas that were in sync had failed. An only replica has lost nothing if its process died and its machine did not, or if its node was stopped after a disk had become full.',
      'Otherwise have producers send the records of that time again.',
    ],
  },
  CommittedRecordsTruncated: {
    severity: 'critical',
    meaning:
      'A replica had committed records that its leader, or the source cluster of its link, does not have. The broker has removed those records from the log, and keeps them in a separate directory for a time.',
    steps: [
      'Search the log of the node for `set aside`, which names the directories.',
      'Read the records with `odradek log dump`, and send those again that are needed.',
      'Delete the directories, which ends this alert.',
    ],
  },
  DiskAlmostFull: {
    severity: 'critical',
    meaning: 'Less than 10% of a disk is free. A broker cannot write records to a full disk.',
    steps: [
      '`odradek log dirs` shows the replicas. The rest is taken by other programs, or by directories that end in `-stray`.',
      'Lower `retention.ms` of the largest topics, or enlarge the disk. `retention.bytes` frees only whole segments.',
      'Retention frees the space after `log.retention.check.interval.ms` and `file.delete.delay.ms`.',
      'If other brokers have room, run `odradek cluster balance --execute`. Never delete the files of a running node.',
    ],
  },
  DiskFailed: {
    severity: 'critical',
    meaning:
      'A broker has stopped using a log directory that failed. The replicas in that directory are offline.',
    steps: [
      "The broker's log has the error. Free or replace the disk, and restart the broker. An empty disk must be formatted first: the broker's start names the command.",
    ],
  },
  LogDamaged: {
    severity: 'critical',
    meaning:
      'A replica has damaged or missing records that have not been repaired yet. Readers of the replica cannot get past those records.',
    steps: [
      'Start all brokers with a replica of the partition: the records are copied from any that has them.',
      "If none has, the broker's log names the offsets and the command that gives them up.",
      'Check the disk of the broker.',
    ],
  },
  ReplicasDiffer: {
    severity: 'critical',
    meaning:
      'In-sync replicas of a partition contain different records. The records that consumers get depend on which replica is the leader.',
    steps: [
      'Decide which replica is wrong: `odradek cluster verify TOPIC` compares them again, and `odradek log dump FILE --decoder text` shows the records of a segment on each broker. In a compacted topic, a key that only one has may be a deleted one.',
      "When `odradek cluster can-stop --broker ID` allows it, stop the broker of the wrong one. Move the partition's folder out of its log directory, and start it: it copies the records from the leader.",
      'Keep that folder until you have sent again the records that only it has. The report ends soon after the replica is back in sync.',
    ],
  },
  WritesRefused: {
    severity: 'warning',
    meaning:
      'A broker is refusing records, which are lost unless their producer handles the error. If retrying cannot fix the error, this problem is reported until ten minutes after the last refusal.',
    steps: [
      "The broker's log names the topic, the client and the error, at `records of a producer are refused`. `odradek configs describe topic TOPIC` shows the limits.",
      "For `timestamp`, compare the clocks of the producer and the broker, and see `message.timestamp.before.max.ms` and `message.timestamp.after.max.ms`. For `too-large`, raise `max.message.bytes`, or lower the producer's `batch.size`.",
      "For `invalid`, correct the producer: its records may lack a key in a compacted topic, or break the topic's schema. For `read-only`, it writes to an internal topic or to the copy of a link.",
      'For `too-few-replicas`, `storage` and `timeout`, producers try again for a time: check the followers and the disks.',
    ],
  },
  GroupStuck: {
    severity: 'warning',
    meaning:
      'A consumer group has members and unread records, but its committed offsets are not advancing.',
    steps: [
      '`odradek groups describe GROUP` shows which member has the partition. Read its log.',
      'If none has, the group no longer reads the topic: remove its offsets with `odradek groups delete-offsets GROUP --topic TOPIC`. With `read_committed`, it may wait behind an open transaction, or be ahead of its commit by aborted records.',
      SKIPPING,
    ],
  },
  GroupKeepsFailing: {
    severity: 'warning',
    meaning: 'The members of a group keep joining and leaving, and have never committed an offset.',
    steps: ['Read the log of its application, which probably crashes at its start.', SKIPPING],
  },
  GroupHasNoOffset: {
    severity: 'warning',
    meaning:
      'Records arrive in a partition that a group reads, but the group has never committed an offset there.',
    steps: [
      '`odradek groups describe GROUP` shows which member has the partition. Read its log.',
      SKIPPING,
      'If it keeps its position elsewhere, let it commit too, so that its lag can be seen.',
    ],
  },
  GroupAbandoned: {
    severity: 'warning',
    meaning:
      'A consumer group has no members, or its members keep exiting, while new records arrive and stay unread.',
    steps: [
      'Start its application again, and read its log to see why it has ended. A batch job catches up at its next run.',
      SKIPPING,
      'If the group is not needed, delete it with `odradek groups delete GROUP`.',
    ],
  },
  StreamsNotReady: {
    severity: 'warning',
    meaning:
      'A Streams application has running instances but processes nothing, because a topic that it needs is missing or has the wrong number of partitions.',
    steps: [
      '`odradek streams describe APPLICATION` says why: an input is missing or has got more partitions, or an internal topic may not be created.',
      'Create the input, or deploy a version that repartitions it. `odradek streams check FILE` names the count.',
    ],
  },
  GroupBehind: {
    severity: 'warning',
    meaning:
      'A consumer group is making progress, but records wait more than ten minutes before the group reads them.',
    steps: [
      'Add members, up to one for each partition.',
      'If only some partitions are behind, look for keys with far more records than others.',
    ],
  },
  GroupAhead: {
    severity: 'critical',
    meaning:
      "A group's committed offset is beyond the end of a partition, which can happen after a restore, an unclean election or the recreation of the topic. The group may skip new records.",
    steps: [
      'Stop its members. If nothing was written since the loss, move it to the end that is shown: `odradek groups reset-offsets GROUP --topic TOPIC:PARTITION --to-offset END --execute`.',
      'Otherwise that would skip the new records: use `--to-datetime` with the time of the loss instead, or `--to-earliest` for a recreated topic.',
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
      "The missed records cannot be read any more. The log of the partition's leader names the first offset. This is reported for ten minutes after the last miss.",
    ],
  },
  ShareGroupStuck: {
    severity: 'warning',
    meaning:
      "A share group has records to process, but is not finishing any of them. The group's members are gone or stuck.",
    steps: [
      '`odradek groups describe GROUP` shows its members. Start them, or read their logs. One job that takes this long looks the same.',
      'If the group is not needed, delete it with `odradek groups delete GROUP`.',
    ],
  },
  TransactionHangs: {
    severity: 'critical',
    meaning:
      'A transaction is open in a partition, and no coordinator will end it. Consumers with `read_committed` cannot get past it.',
    steps: [
      'If its marker was lost with damaged records, it may have been committed: save its records first, and send them again afterwards.',
      'End it with `kafka-transactions.sh abort --topic TOPIC --partition PARTITION --start-offset OFFSET`. The doctor knows these values.',
    ],
  },
  TransactionOpen: {
    severity: 'warning',
    meaning:
      'A transaction has been open for more than five minutes. Consumers with `read_committed` wait behind it.',
    steps: [
      'Restart its producer. It also ends by itself after its `transaction.timeout.ms`.',
      'To abort it now, run `kafka-transactions.sh forceTerminateTransaction --transactionalId ID`. Never do that to a Flink job that will be restored: it would lose those records.',
    ],
  },
  TransactionDoesNotEnd: {
    severity: 'critical',
    meaning:
      "A transaction is past its timeout, but a partition does not accept the marker that would end the transaction. The transaction's producer and consumers with `read_committed` have to wait.",
    steps: [
      'If a partition has no leader or too few in-sync replicas, fix that first.',
      'After a restore, that broker may log `a transaction marker was refused`: the partition knows a higher coordinator epoch. Each restart of the coordinating broker raises the epoch, so repeat that until the transaction ends.',
    ],
  },
  LinkFailed: {
    severity: 'critical',
    meaning:
      'A cluster link has stopped copying some partitions, because their logs in this cluster do not match the logs in the source cluster.',
    steps: [
      '`odradek links describe LINK` names the cause, and what to do.',
      'If the source has lost records, the copy may be the only one that has them. Read them before you let the link go on.',
    ],
  },
  LinkBehind: {
    severity: 'warning',
    meaning:
      'A cluster link is more than a minute behind its source cluster, or its lag is unknown. A failover now would lose the records that have not been copied yet.',
    steps: [
      '`odradek links describe LINK` tells whether the source answers, and whether the link is paused.',
      'A new link first copies all old records: if its lag falls, wait. If it grows, raise the throttle, or `max.partition.fetch.bytes` for a distant source.',
    ],
  },
  LinkMissedRecords: {
    severity: 'warning',
    meaning:
      'The source of a cluster link has deleted records before they were copied. The link has skipped those records and continued with later records.',
    steps: [
      'Raise the retention at the source, or the throttle of the link.',
      '`odradek links describe LINK` names the offsets, and `odradek links recover LINK` clears the report.',
    ],
  },
  LinkCannotSync: {
    severity: 'warning',
    meaning: 'A cluster link cannot copy some topics, settings, group offsets, ACLs or schemas.',
    steps: ['`odradek links describe LINK` names each, and the reason. The link keeps trying.'],
  },
  LinkLeftRecordsBehind: {
    severity: 'warning',
    meaning:
      'A linked topic was promoted, so it is no longer copied, but the source cluster has records of that topic that were not copied.',
    steps: [
      'If their number grows, a producer still writes to the source: move it.',
      '`odradek links describe LINK --partitions` shows the offsets at which to read them there. The report ends with the link, or with a failback.',
    ],
  },
  DelayedRecordsLate: {
    severity: 'critical',
    meaning:
      'Delayed records, jobs or schedules of a topic have been held up for over a minute. They are not lost.',
    steps: [
      'The log of the broker has the reason, such as a topic without a leader, after `delayed records cannot be delivered now`.',
      'Without such a line, a transaction that has written to the topic `__delayed.TOPIC` is still open, and the doctor names it. Have its producer end it, or wait for its `transaction.timeout.ms`.',
    ],
  },
  DelayedRecordsRefused: {
    severity: 'warning',
    meaning:
      'A delayed record is due, but its topic refuses the record because of its size or its schema. The broker retries the delivery every minute.',
    steps: [
      'The log of the broker has the reason, after `a topic refuses a delayed record`.',
      'Change the setting of the topic, or cancel the record by its key. `odradek configs describe topic TOPIC` shows the settings. After the change, the doctor reports the problem until the next try.',
    ],
  },
  SiteWaits: {
    severity: 'critical',
    meaning:
      'Connectors, views and Iceberg tables are on hold. Either the active site cannot reach the other site, which may have taken over, or a takeover has not finished.',
    steps: [
      '`odradek site describe` tells the role of this site, and what the other one has answered.',
      'If you know that the other site has not taken over, `odradek site go-on` lets this one go on. Repeat a command that was interrupted.',
    ],
  },
  SiteNotProtected: {
    severity: 'warning',
    meaning:
      'There is no standby site, or a failover to the standby would lose more than a minute of writes or would break something that works at the active site.',
    steps: [
      '`odradek site drill` tells what would be lost or break.',
      'After a failover, run `odradek site rejoin` against the site that was lost, or `odradek site pair` against a new cluster, to make that the standby.',
    ],
  },
  NodeOverloaded: {
    severity: 'warning',
    meaning:
      "The thread that handles a node's requests is busy more than 90% of the time, so requests have to wait.",
    steps: [
      'Use more cores with `odradek start --processes auto`, or add brokers.',
      'Have producers send larger batches (`linger.ms`). `odradek debug bundle` shows where the time goes.',
    ],
  },
  TooManyOpenFiles: {
    severity: 'warning',
    meaning:
      'A node is near its limit of open files. The node reserves its last file descriptors for its logs and for other nodes, and refuses new client connections.',
    steps: [
      'Raise the limit (`ulimit -n`, `LimitNOFILE`), and look for clients that never close their connections.',
      '`max.connections.per.ip` limits the connections of each address, and can be set while the node runs.',
    ],
  },
  CertificateExpires: {
    severity: 'warning',
    meaning: "A listener's certificate expires within two weeks.",
    steps: ['Replace the file of `ssl.keystore.location`. The node uses it without a restart.'],
  },
  LoginsFail: {
    severity: 'warning',
    meaning: 'Clients keep failing the TLS handshake or the login at a listener.',
    steps: [
      "The node's log names their addresses and the reason.",
      'If its certificate was just renewed, check that the clients trust the issuer. Otherwise look for an outdated password.',
    ],
  },
  KeysRefused: {
    severity: 'warning',
    meaning:
      'A listener still uses its previous TLS keys, because the new keys are invalid or untrusted, or the new certificate lacks a name. After a restart, the node would use the new keys or fail to start.',
    steps: [
      "Find the reason in the node's log, at `cannot reload TLS keys`, and correct the files.",
      'If a name is meant to go, restart the node.',
    ],
  },
  RemoteStorageFails: {
    severity: 'warning',
    meaning:
      'Requests to the remote store of tiered storage are failing. Brokers keep their local segments, so their disks fill up, and consumers of remote records have to wait.',
    steps: [
      'Correct the cause that the doctor names: the server, `remote.log.storage.url`, the credentials or their permissions. Uploads resume by themselves.',
      'If a disk will not last, enlarge it. Lowering `retention.ms` also frees space, but deletes the older remote records too.',
    ],
  },
  RemoteRecordsUnreadable: {
    severity: 'critical',
    meaning:
      "Consumers cannot read some of a partition's records from tiered storage. The usual cause is that objects in the remote store are missing or damaged.",
    steps: [
      'If `remote.log.storage.url` or a mount has changed, change it back. Otherwise restore the objects, and look for a lifecycle rule that deletes them.',
      'To give up these records and all before them, run `odradek delete-records TOPIC:PARTITION:OFFSET`. The offset is that of the first record to keep.',
    ],
  },
  RemoteStoreNotShared: {
    severity: 'critical',
    meaning:
      "A broker has no remote store, uses a different store from the other brokers, or cannot write to the store. As a partition's leader, that broker cannot serve the segments that other brokers have uploaded.",
    steps: [
      'Give all nodes the same `remote.log.storage.url`. A directory must be one shared file system.',
      'If brokers have uploaded to different stores, first copy all objects into the one that stays.',
    ],
  },
  BackupOverdue: {
    severity: 'warning',
    meaning: 'The last finished backup of this cluster is older than its `--max-age` allows.',
    steps: [
      'Check that the job that takes the backups still runs on its schedule, and read the output of its last run.',
      'If backups are meant to be this far apart, give them a larger `--max-age`.',
      'If this cluster needs no more backups, delete the group `odradek-last-backup` with `odradek groups delete GROUP`.',
    ],
  },
  RestoreUnfinished: {
    severity: 'critical',
    meaning:
      'A restore is running or was interrupted. The topics that are being restored may be incomplete, and backups of this cluster fail.',
    steps: [
      'Keep clients away from them. Groups, connectors, users and ACLs come at the end.',
      'If the restore has stopped, repeat its command, and it continues. To give it up, delete these topics.',
    ],
  },
  ...serviceRunbooks,
} as const satisfies Record<string, Runbook>;

export type Problem = keyof typeof runbooks;
