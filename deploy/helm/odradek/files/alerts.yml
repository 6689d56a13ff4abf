groups:
  - name: odradek
    rules:
      - alert: KafkaBrokerDown
        expr: "max by (job) (kafka_controller_kafkacontroller_fencedbrokercount and on (job, instance) kafka_controller_kafkacontroller_activecontrollercount == 1) > 0 unless on (job) odradek_broker_sick{cause=\"no-controller\"}"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} brokers of the cluster {{ $labels.job }} are down"
          description: "A broker has lost its session with the controller, or was unregistered while it still had replicas. Each partition with a replica on that broker has one fewer replica available."
          runbook: "Read the end of the broker's log, and start the broker again. The broker catches up by itself. If the broker is running, check that it can reach the controllers, and that its machine is not overloaded. If the broker will not come back, run `odradek cluster drain --broker ID` to copy its replicas to other brokers, and then `odradek cluster unregister ID` to remove the broker. If no other broker can take the replicas, add a broker first."
      - alert: KafkaBrokerSick
        expr: "max by (job, broker, cause) (odradek_broker_sick) > 0 unless on (job, broker, cause) (odradek_broker_sick{cause=\"no-controller\"} and on (job) (count by (job) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d])) unless on (job) kafka_controller_kafkacontroller_activecontrollercount == 1))"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Broker {{ $labels.broker }} of the cluster {{ $labels.job }} is running but unhealthy: {{ $labels.cause }}"
          description: "A broker is running, but has a problem with its network, disk, processor, clock or open files. Where possible, other brokers lead its partitions and acknowledge writes without waiting for that broker."
          runbook: "Run `odradek doctor`, which says what to check for each cause. Restarting the broker seldom helps. The cluster uses the broker again automatically once the broker has been healthy for 20 seconds. The wait is longer if the broker has become unhealthy repeatedly. If the broker's machine must be replaced, run `odradek cluster drain --broker ID` to copy the broker's replicas to other brokers."
      - alert: KafkaBrokerUnreachable
        expr: "up == 0 and on (job, instance) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d]) or last_over_time(kafka_brokers[1d])) unless on (job) max by (job) (kafka_controller_kafkacontroller_fencedbrokercount and on (job, instance) kafka_controller_kafkacontroller_activecontrollercount == 1) > 0"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The node {{ $labels.instance }} of the cluster {{ $labels.job }} does not respond"
          description: "A node does not respond, although the controller has not fenced it. Requests from clients to that node wait or fail."
          runbook: "If the node has just stopped or frozen, the controller fences it within seconds, as long as the controller quorum has a majority. Otherwise, the node's address cannot be reached from the machine that ran this check. Check the network, the node's certificate, and `advertised.listeners` in the node's settings."
      - alert: KafkaNoController
        expr: "count by (job) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d])) unless on (job) kafka_controller_kafkacontroller_activecontrollercount == 1"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The cluster {{ $labels.job }} has no active controller"
          description: "No node reports that it is the active controller. Topics cannot be changed, and failed partition leaders are not replaced."
          runbook: "Check that Prometheus reaches the nodes. Start the controllers that are down: more than half of them must run. `odradek doctor` names the nodes that do not respond."
      - alert: KafkaVoterAbsent
        expr: "max by (job) (odradek_quorum_absent_voters) > 0 unless on (job) max by (job) (kafka_controller_kafkacontroller_fencedbrokercount and on (job, instance) kafka_controller_kafkacontroller_activecontrollercount == 1) > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} voters of the cluster {{ $labels.job }} are not taking part in the controller quorum"
          description: "A voter is not taking part in the controller quorum, so the quorum can survive one fewer failure."
          runbook: "Start the absent voter, or check its network. If the voter is gone permanently or has lost its disk, run `odradek cluster remove-voter ID`. Then add its replacement with `odradek cluster add-voter ID --at HOST:PORT`, using the address of the replacement's controller listener."
      - alert: KafkaPartitionsOffline
        expr: "max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount and on (job, instance) kafka_controller_kafkacontroller_activecontrollercount == 1) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions of the cluster {{ $labels.job }} have no leader"
          description: "Partitions have no leader, so they can be neither read nor written."
          runbook: "Start the brokers that hold the replicas of these partitions. `odradek topics describe TOPIC` lists those brokers. `odradek cluster recover` shows what each partition is waiting for. The same command can also bring the partitions back without the missing brokers. If the cluster runs Apache Kafka, setting `unclean.leader.election.enable=true` on the topic allows a replica that lacks records to become the leader."
      - alert: KafkaTooFewReplicasInSync
        expr: "sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions of the cluster {{ $labels.job }} have too few in-sync replicas and refuse writes"
          description: "Partitions have fewer replicas in sync than `min.insync.replicas`. Producers with `acks=all` are refused."
          runbook: "Bring the missing brokers back. If their disks are full, free some space. To accept writes in the meantime, with less protection against data loss, lower the topic's `min.insync.replicas`."
      - alert: KafkaReplicasBehind
        expr: "sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0 unless on (job) (max by (job) (kafka_controller_kafkacontroller_fencedbrokercount and on (job, instance) kafka_controller_kafkacontroller_activecontrollercount == 1) > 0 or max by (job, broker, cause) (odradek_broker_sick) > 0 or kafka_log_logmanager_offlinelogdirectorycount > 0 or odradek_log_directory_usable_bytes / odradek_log_directory_total_bytes < 0.1)"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} partitions of the cluster {{ $labels.job }} have replicas that are out of sync"
          description: "Some replicas are out of sync, although their brokers are running."
          runbook: "If a broker was just restarted, the problem ends when that broker has caught up. Otherwise, check the disk and the network of the broker whose replicas are behind, and check `follower.replication.throttled.rate`."
      - alert: KafkaInternalTopicBelowFactor
        expr: "min by (job, topic) (kafka_topic_partition_replicas{topic=~\"__consumer_offsets|__transaction_state|_schemas|_sql-catalog|_connect-.+\"}) == 1 and on (job) kafka_brokers >= 3"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The internal topic {{ $labels.topic }} of the cluster {{ $labels.job }} has only one replica"
          description: "Internal topics have fewer replicas than configured. Groups, transactions, schemas or connectors depend on these topics."
          runbook: "Start more brokers, or undo the drain of a broker. If the active controller runs Odradek, it then adds the missing replicas, provided that the disks have room. If the active controller does not run Odradek, add the replicas with `odradek topics alter TOPIC --replication-factor 3`."
      - alert: KafkaUncleanElection
        expr: "sum by (job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0"
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "The cluster {{ $labels.job }} may have lost records in an unclean leader election"
          description: "A partition's new leader is a replica that was out of sync, or is the partition's only replica and had crashed. Acknowledged records may have been lost."
          runbook: "To find the affected partitions, search for \"unclean election\" in the log of the node that was the active controller. Find out why all in-sync replicas had failed. A partition with a single replica has lost nothing if only the broker's process died and its machine kept running, or if the node was stopped after a disk had become full. In all other cases, have the producers resend the records that they sent around the time of the failure."
      - alert: KafkaCommittedRecordsTruncated
        expr: "odradek_committed_records_truncated_total > 0 and on (job, instance) odradek_log_directory_set_aside_bytes > 0"
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "The node {{ $labels.instance }} has truncated committed records and set them aside"
          description: "A replica had committed records that its leader, or the source cluster of its link, does not have. The broker has removed those records from the log, and keeps them in a separate directory for a time."
          runbook: "Search the node's log for `set aside`. The matching lines name the directories that hold the removed records. Read the removed records with `odradek log dump`, and resend the records that you still need. Then delete those directories, which ends this alert."
      - alert: KafkaDiskAlmostFull
        expr: "odradek_log_directory_usable_bytes / odradek_log_directory_total_bytes < 0.1"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The disk of the log directory {{ $labels.directory }} on {{ $labels.instance }} is almost full"
          description: "Less than 10% of a disk is free. A broker cannot write records to a full disk."
          runbook: "`odradek log dirs` shows how much space the replicas use. Any other used space belongs to other programs, or to directories whose names end in `-stray`. Lower `retention.ms` of the largest topics, or enlarge the disk. `retention.bytes` frees only whole segments. Retention frees the space only after the next retention check (`log.retention.check.interval.ms`) and a further delay (`file.delete.delay.ms`). If other brokers have room, run `odradek cluster balance --execute`. Never delete the files of a running node."
      - alert: KafkaDiskFailed
        expr: "kafka_log_logmanager_offlinelogdirectorycount > 0"
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "A log directory on {{ $labels.instance }} has failed"
          description: "A broker has stopped using a log directory that failed. The replicas in that directory are offline."
          runbook: "Find the error in the broker's log. Free space on the disk or replace the disk, and restart the broker. An empty disk must be formatted first: when you start the broker, it prints the command for that."
      - alert: KafkaLogDamaged
        expr: "odradek_log_damaged_replicas > 0"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} are damaged"
          description: "A replica has damaged or missing records that have not been repaired yet. Readers of the replica cannot get past those records."
          runbook: "Start all brokers that hold a replica of the partition. The records are then copied automatically from any replica that has them. If no replica has the records, the broker's log names their offsets, and the command with which you can accept their loss. Check the disk of the broker."
      - alert: KafkaReplicasDiffer
        expr: "min by (job, topic, partition, broker) (odradek_log_first_differing_offset)"
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "The replica of partition {{ $labels.partition }} of {{ $labels.topic }} on broker {{ $labels.broker }} differs from other replicas, starting at offset {{ $value }}"
          description: "In-sync replicas of a partition contain different records. The records that consumers get depend on which replica is the leader."
          runbook: "Decide which replica is wrong. `odradek cluster verify TOPIC` compares the replicas again, and `odradek log dump FILE --decoder text` shows the records of a segment on each broker. In a compacted topic, a key that only one replica has may be a key that was deleted. When `odradek cluster can-stop --broker ID` allows it, stop the broker that holds the wrong replica. Move the partition's folder out of the log directory, and start the broker again. The broker then copies the records from the leader. Keep the moved folder until you have resent the records that exist only in that folder. This problem is no longer reported soon after the replica is back in sync."
      - alert: KafkaWritesRefused
        expr: "sum by (job, instance, reason) (odradek_recently_refused_batches >= 10) or (increase(odradek_refused_batches_total{reason=~\"too-few-replicas|storage|timeout\"}[2m]) > 0 unless on (job) (kafka_server_replicamanager_underminisrpartitioncount > 0 or kafka_log_logmanager_offlinelogdirectorycount > 0 or odradek_log_directory_usable_bytes / odradek_log_directory_total_bytes < 0.1))"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The broker {{ $labels.instance }} is refusing records from producers: {{ $labels.reason }}"
          description: "A broker is refusing records, which are lost unless their producer handles the error. If retrying cannot fix the error, this problem is reported until ten minutes after the last refusal."
          runbook: "Search the broker's log for `records of a producer are refused`. The matching lines name the topic, the client and the error. `odradek configs describe topic TOPIC` shows the topic's limits. If the reason is `timestamp`, compare the clocks of the producer and the broker, and check `message.timestamp.before.max.ms` and `message.timestamp.after.max.ms`. If the reason is `too-large`, raise `max.message.bytes`, or lower the producer's `batch.size`. If the reason is `invalid`, correct the producer: its records may lack a key in a compacted topic, or may not match the topic's schema. If the reason is `read-only`, the producer is writing to an internal topic, or to a topic that a cluster link copies into this cluster. If the reason is `too-few-replicas`, `storage` or `timeout`, producers retry for a limited time. Check the followers and the disks."
      - alert: KafkaGroupStuck
        expr: "(max by (job, consumergroup, topic) (kafka_consumergroup_group_lag_seconds > 300 and ignoring (group) changes(kafka_consumergroup_current_offset[5m]) == 0 and ignoring (group) kafka_consumergroup_lag > 1) and on (job, consumergroup) kafka_consumergroup_members > 0) unless on (job, consumergroup) kafka_consumergroup_members{consumergroup=~\"_sql-view-.+\"}"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The consumer group {{ $labels.consumergroup }} is making no progress in the topic {{ $labels.topic }}"
          description: "A consumer group has members and unread records, but its committed offsets are not advancing."
          runbook: "`odradek groups describe GROUP` shows which member the partition is assigned to. Read that member's log. If the partition is assigned to no member, the group no longer reads the topic: remove the group's offsets with `odradek groups delete-offsets GROUP --topic TOPIC`. A consumer with `read_committed` may be waiting behind an open transaction, or may have moved past aborted records without committing its new position. If the application fails on one record, fix the application. To skip the record instead, stop the application, find the record's topic, partition and offset in the application's error, and run `odradek groups reset-offsets GROUP --topic TOPIC:PARTITION --to-offset NEXT`, where NEXT is the record's offset plus one. The reset also skips all records between the last committed offset and that record. The command only shows the change until you add `--execute`."
      - alert: KafkaGroupKeepsFailing
        expr: "(changes((odradek_consumergroup_epoch_left_without_commit > 0)[15m:15s]) >= 2) unless on (job, consumergroup) kafka_consumergroup_members{consumergroup=~\"_sql-view-.+\"}"
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "The members of the consumer group {{ $labels.consumergroup }} keep leaving before they commit any offset"
          description: "The members of a group keep joining and leaving, and have never committed an offset."
          runbook: "Read the log of the group's application. The application probably crashes while it starts. If the application fails on one record, fix the application. To skip the record instead, stop the application, find the record's topic, partition and offset in the application's error, and run `odradek groups reset-offsets GROUP --topic TOPIC:PARTITION --to-offset NEXT`, where NEXT is the record's offset plus one. The reset also skips all records between the last committed offset and that record. The command only shows the change until you add `--execute`."
      - alert: KafkaGroupHasNoOffset
        expr: "max by (job, consumergroup, topic) (odradek_consumergroup_offsets_without_commit{consumergroup!~\"console-consumer-[0-9]+|_sql-view-.+\"} > 1)"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The consumer group {{ $labels.consumergroup }} has never committed an offset in a partition of the topic {{ $labels.topic }}"
          description: "Records arrive in a partition that a group reads, but the group has never committed an offset there."
          runbook: "`odradek groups describe GROUP` shows which member the partition is assigned to. Read that member's log. If the application fails on one record, fix the application. To skip the record instead, stop the application, find the record's topic, partition and offset in the application's error, and run `odradek groups reset-offsets GROUP --topic TOPIC:PARTITION --to-offset NEXT`, where NEXT is the record's offset plus one. The reset also skips all records between the last committed offset and that record. The command only shows the change until you add `--execute`. If the application stores its position outside Kafka, have it commit offsets too, so that the group's lag is visible."
      - alert: KafkaGroupAbandoned
        expr: "max by (job, consumergroup, topic) (kafka_consumergroup_group_lag_seconds > 300 and ignoring (group) changes(kafka_consumergroup_current_offset[5m]) == 0 and ignoring (group) kafka_consumergroup_lag > 1) and on (job, consumergroup) min_over_time(kafka_consumergroup_members{consumergroup!~\"connect-.+|_sql-view-.+\"}[2m]) == 0 and on (job, topic) changes(kafka_topic_partition_current_offset[60m]) > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The consumer group {{ $labels.consumergroup }} has unread records in the topic {{ $labels.topic }}, but has no members or keeps losing them"
          description: "A consumer group has no members, or its members keep exiting, while new records arrive and stay unread."
          runbook: "Start the group's application again, and read its log to see why it exited. If the application is a batch job, it catches up at its next run. If the application fails on one record, fix the application. To skip the record instead, stop the application, find the record's topic, partition and offset in the application's error, and run `odradek groups reset-offsets GROUP --topic TOPIC:PARTITION --to-offset NEXT`, where NEXT is the record's offset plus one. The reset also skips all records between the last committed offset and that record. The command only shows the change until you add `--execute`. If the group is not needed, delete it with `odradek groups delete GROUP`."
      - alert: KafkaGroupMissedRecords
        expr: "(max by (job, consumergroup, topic) ((kafka_consumergroup_current_offset and ignoring (group) changes(kafka_consumergroup_current_offset[5m]) == 0) < on (job, topic, partition) group_left () min by (job, topic, partition) (kafka_topic_partition_oldest_offset))) unless on (job, consumergroup) kafka_consumergroup_members{consumergroup=~\"_sql-view-.+\"}"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Records of the topic {{ $labels.topic }} were deleted before the consumer group {{ $labels.consumergroup }} had read them"
          description: "Records were deleted before a group had read them."
          runbook: "Raise the topic's retention, or keep the group running. If the group is not needed, delete it with `odradek groups delete GROUP`."
      - alert: KafkaConsumerOvertaken
        expr: "sum by (job, topic, reader) (odradek_consumer_missed_offsets) > 0"
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.reader }} has missed {{ $value }} offsets of the topic {{ $labels.topic }}, which were deleted before they were read"
          description: "A consumer has requested records that were already deleted, and may have continued without those records."
          runbook: "`odradek configs describe topic TOPIC` shows the topic's retention. Raise `retention.ms` or `retention.bytes`, or make the consumer faster. The missed records can no longer be read. The log of the broker that leads the partition names the first missed offset. This problem is reported until ten minutes after a consumer last missed records."
      - alert: KafkaShareGroupStuck
        expr: "max by (job, group, topic) ((odradek_sharegroup_progress and changes(odradek_sharegroup_progress[5m]) == 0) + 1 < on (job, topic, partition) group_left () max by (job, topic, partition) (min_over_time(kafka_topic_partition_current_offset[5m])))"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The share group {{ $labels.group }} makes no progress in {{ $labels.topic }}"
          description: "A share group has records to process, but is not finishing any of them. The group's members are gone or stuck."
          runbook: "`odradek groups describe GROUP` shows the group's members. Start the members, or read their logs. A single job that takes a long time to process also causes this report. If the group is not needed, delete it with `odradek groups delete GROUP`."
      - alert: KafkaGroupAhead
        expr: "max by (job, consumergroup, topic) ((kafka_consumergroup_current_offset and ignoring (group) changes(kafka_consumergroup_current_offset[5m]) == 0) > on (job, topic, partition) group_left () max by (job, topic, partition) (kafka_topic_partition_current_offset)) unless on (job) (count by (job) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d])) unless on (job) kafka_controller_kafkacontroller_activecontrollercount == 1)"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The committed offset of the consumer group {{ $labels.consumergroup }} is beyond the end of a partition of the topic {{ $labels.topic }}"
          description: "A group's committed offset is beyond the end of a partition, which can happen after a restore, an unclean election or the recreation of the topic. The group may skip new records."
          runbook: "Stop the group's members. If nothing was written to the partition since it lost records, move the group's offset to the reported end of the partition: `odradek groups reset-offsets GROUP --topic TOPIC:PARTITION --to-offset END --execute`. If records were written since the loss, that command would skip them. Instead, use `--to-datetime` with the time of the loss, or `--to-earliest` for a recreated topic. For a share group, use `kafka-share-groups.sh --reset-offsets`."
      - alert: KafkaStreamsNotReady
        expr: "sum by (job) (kafka_server_group_coordinator_metrics_streams_group_count{state=\"NotReady\"}) > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} Streams applications of the cluster {{ $labels.job }} are not ready and run no tasks"
          description: "A Streams application has running instances but processes nothing, because a topic that it needs is missing or has the wrong number of partitions."
          runbook: "`odradek streams describe APPLICATION` shows the cause: an input topic is missing or has gained partitions, or creating an internal topic is not allowed. Create the missing input topic, or deploy a version of the application that repartitions the input. `odradek streams check FILE` shows the partition count to use."
      - alert: KafkaConnectWorkersDown
        expr: "max by (job) (max_over_time(timestamp(kafka_connect_worker_connector_count > 0)[1d:1m])) > max by (job) (max_over_time(timestamp(kafka_connect_worker_connector_count)[1d:1m])) - 180 unless on (job) kafka_connect_worker_connector_count"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "No Connect worker of the cluster {{ $labels.job }} responds"
          description: "Connectors are not running, because no worker of their Connect group is running."
          runbook: "Start the Connect workers. If a worker runs inside a node, check that node's log and its `connect.listener` setting. If those workers were removed permanently, delete their status topic."
      - alert: KafkaConnectorFailed
        expr: "max by (job, connector) (max_over_time(kafka_connect_worker_connector_failed_task_count[2m])) > 0"
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: "The connector {{ $labels.connector }} has failed"
          description: "A connector or one of its tasks has failed, and copies nothing."
          runbook: "`odradek connect status CONNECTOR --url http://WORKER` shows the full error. If the worker uses TLS, write `https` in the URL. Remove the cause, and run `odradek connect restart CONNECTOR --url http://WORKER`."
      - alert: KafkaConnectorLostData
        expr: "sum by (job, connector, code) (odradek_connect_problems{severity=\"data-lost\"}) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The connector {{ $labels.connector }} has lost data: {{ $labels.code }}"
          description: "A connector has failed to deliver some records or values, and will not deliver them unless you intervene."
          runbook: "`odradek connect status CONNECTOR --url http://WORKER` shows what is affected, and how to repair it. After the repair, run `odradek connect acknowledge CONNECTOR CODE --url http://WORKER` to remove the problem from the connector's status. Restarting the connector does not remove the problem."
      - alert: KafkaConnectorDataInDoubt
        expr: "sum by (job, connector, code) (odradek_connect_problems{severity=\"data-in-doubt\"}) > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The data that the connector {{ $labels.connector }} has copied may differ from the source data: {{ $labels.code }}"
          description: "The data that a connector has copied may differ from the source data."
          runbook: "`odradek connect status CONNECTOR --url http://WORKER` shows what is affected, and how to repair it. After the repair, run `odradek connect acknowledge CONNECTOR CODE --url http://WORKER` to remove the problem from the connector's status. Restarting the connector does not remove the problem."
      - alert: KafkaConnectorHasProblems
        expr: "sum by (job, connector, code) (odradek_connect_problems{severity=\"stalled\",code!~\"iceberg.table-behind|iceberg.retention-near\"}) > 0 unless on (job) (count by (job) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d])) unless on (job) kafka_controller_kafkacontroller_activecontrollercount == 1)"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Some of the work of the connector {{ $labels.connector }} is stalled: {{ $labels.code }}"
          description: "A connector is running, but some of its work is stalled. No data is lost while that work waits."
          runbook: "`odradek connect status CONNECTOR --url http://WORKER` shows all of the connector's problems, with advice. The stalled work continues automatically when the cause is gone."
      - alert: KafkaSlotKeepsLog
        expr: "max by (job, connector, slot) (odradek_connect_kept_log_bytes > odradek_connect_kept_log_warning_bytes)"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The replication slot {{ $labels.slot }} of the connector {{ $labels.connector }} retains {{ $value }} bytes of the database's write-ahead log"
          description: "A connector's replication slot retains more of the database's write-ahead log than `slot.warning.bytes`, or more than half of what the server allows. The retained log can fill the database's disk, or the server may invalidate the slot."
          runbook: "`odradek connect status CONNECTOR --url http://WORKER` shows whether the connector is paused, stopped or failing. Resume or repair the connector. The database frees the write-ahead log as the connector catches up. If the connector is running, it may be taking a snapshot, or a long transaction may be open in the database. If that is normal for this database, raise `slot.warning.bytes`. If the connector is not needed, run `odradek connect delete CONNECTOR --url http://WORKER`, and then run the SQL statements that the command prints. Dropping the slot loses the changes that the connector has not read."
      - alert: KafkaTableStalled
        expr: "count by (job, connector, topic, table) ((odradek_iceberg_table_stalled > 0 unless on (job, connector) sum by (job, connector, code) (odradek_connect_problems{severity=\"stalled\",code!~\"iceberg.table-behind|iceberg.retention-near\"}) > 0) or (label_replace(last_over_time(odradek_iceberg_table_stalled[7d]) and on (job, connector) kafka_connect_worker_connector_paused_task_count > 0, \"consumergroup\", \"connect-$1\", \"connector\", \"(.+)\") and on (consumergroup, topic) max by (job, consumergroup, topic) (kafka_consumergroup_group_lag_seconds > 300 and ignoring (group) changes(kafka_consumergroup_current_offset[5m]) == 0 and ignoring (group) kafka_consumergroup_lag > 1)))"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The Iceberg table {{ $labels.table }} is receiving no records from the topic {{ $labels.topic }}"
          description: "An Iceberg table has received no records for more than two commit intervals, although its topic has new records."
          runbook: "`odradek iceberg status TOPIC` shows whether the table's connector is paused, has failed, or cannot reach the object store or the catalog. When the connector runs again, it continues after the last record in the table. If the table is no longer needed, delete its connector. For a table that was created with `iceberg add`, run `odradek iceberg remove TOPIC` to do so. If the topic was removed from the connector's configuration, run `odradek groups delete-offsets connect-CONNECTOR --topic TOPIC`."
      - alert: KafkaTableRetentionNear
        expr: "max by (job, connector, topic, table) (odradek_iceberg_table_retention_near) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Retention will soon delete records of the topic {{ $labels.topic }} that have not been written to the Iceberg table {{ $labels.table }}"
          description: "Retention will soon delete, or has already deleted, records or tombstones that have not been written to an Iceberg table."
          runbook: "Keep the records until the table has caught up: `odradek configs alter topic TOPIC --set retention.ms=-1 --set retention.bytes=-1`. For a compacted topic, raise `delete.retention.ms`. `odradek iceberg status TOPIC` shows why the table is behind. When the table has caught up, restore the topic's retention settings."
      - alert: KafkaViewFailed
        expr: "max by (job, view) (max_over_time(odradek_sql_view_state{state=~\"failed|retrying\"}[2m]))"
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: "The view {{ $labels.view }} has failed"
          description: "A materialized view or stream has failed. Its topic is out of date."
          runbook: "`odradek sql \"SHOW VIEWS\"` shows the full error. Correct the cause of the error. A view in the state `retrying` then continues automatically. If the view is in the state `failed`, resume it with `odradek sql STATEMENT`. The statement is `ALTER MATERIALIZED VIEW` or `ALTER STREAM`, followed by the view's name and `RESUME`. The view continues where it stopped. If the view cannot get past a record, change the view's query with `CREATE OR REPLACE`, or give the view the option `bad_records = 'skip'`."
      - alert: KafkaViewStalled
        expr: "max by (job, view) (odradek_sql_view_state{state=~\"stalled\"}) unless on (job) (count by (job) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d])) unless on (job) kafka_controller_kafkacontroller_activecontrollercount == 1)"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The view {{ $labels.view }} is stalled"
          description: "A view is assigned to a worker, but the worker cannot make progress. The view's topic is out of date."
          runbook: "`odradek sql \"SHOW VIEWS\"` shows what the view is waiting for, such as the schema registry or a partition. The view continues automatically when that is available again."
      - alert: KafkaViewHasNoWorker
        expr: "max by (job, view) (odradek_sql_view_state{state=~\"waiting\"})"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "No worker is running the view {{ $labels.view }}"
          description: "A view is not running on any worker. The view's topic is out of date."
          runbook: "At least one node or `odradek sql-server` must run with `sql.views.worker.enable=true` and a schema registry. If such a process is running, search its log for `the SQL worker`."
      - alert: KafkaViewsUnknown
        expr: "((max by (job) (odradek_sql_views_unknown) == 1 unless on (job) odradek_sql_view_state) or max by (job) (max by (job, view) (odradek_sql_view_state{state=~\"unknown\"}) unless max by (job, view) (odradek_sql_view_state{state=~\"running|paused\"}))) unless on (job) (count by (job) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d])) unless on (job) kafka_controller_kafkacontroller_activecontrollercount == 1)"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The state of the SQL views of the cluster {{ $labels.job }} is unknown"
          description: "The cluster has views, but no SQL service reports their state. The views might not be running."
          runbook: "Run `odradek sql \"SHOW VIEWS\"`, and look in the logs of the nodes for `the SQL service`. If views run only in `odradek sql-server`, add that server's port to the Prometheus job that scrapes this cluster."
      - alert: KafkaViewBehind
        expr: "((min by (job, view) (min_over_time(odradek_sql_view_lag[5m]) + min_over_time(odradek_sql_view_internal_lag[5m])) > 1000 and min by (job, view) (min_over_time(odradek_sql_view_lag[5m]) + min_over_time(odradek_sql_view_internal_lag[5m])) > max by (job, view) (max_over_time(odradek_sql_view_lag[5m] offset 8m) + max_over_time(odradek_sql_view_internal_lag[5m] offset 8m))) or max by (job, view) (label_replace(max by (job, consumergroup, topic) (kafka_consumergroup_group_lag_seconds > 300 and ignoring (group) changes(kafka_consumergroup_current_offset[5m]) == 0 and ignoring (group) kafka_consumergroup_lag > 1), \"view\", \"$1\", \"consumergroup\", \"_sql-view-(.+)-[0-9a-f]+\"))) and max by (job, view) (odradek_sql_view_state{state=~\"running|replacing|starting\"})"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The view {{ $labels.view }} does not keep up with its inputs"
          description: "A view is not keeping up with its input topics, or a new version of the view cannot take over from the running version."
          runbook: "`odradek sql \"SHOW VIEWS\"` shows the view's lag and any error. A new view first reads all existing records, so wait if the lag is falling. If the lag does not change, look for an open transaction in the view's input topics, and read the logs of the view's workers. If the lag is growing, add workers, up to the number of the view's partitions, or make the view's query cheaper."
      - alert: KafkaViewLeavesOutRecords
        expr: "max by (job, view) (odradek_sql_view_late_records_total - odradek_sql_view_late_records_total offset 15m) > 0 or max by (job, view) (odradek_sql_view_bad_records_total - odradek_sql_view_bad_records_total offset 15m) > 0"
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "The view {{ $labels.view }} has skipped {{ $value }} records that arrived too late or could not be processed"
          description: "A view has recently skipped records that arrived too late or could not be processed, so its results do not include those records."
          runbook: "The topic whose name is the view's name followed by `-rejected` shows which records were skipped, and why. Read that topic with `odradek sql QUERY`, using a query such as `FROM \"name-rejected\"`. If the records were late, replace the view with a version that has a longer `grace`. If the records could not be processed, correct their producer or the view's query."
      - alert: KafkaLinkFailed
        expr: "sum by (job, link) (odradek_link_failed_partitions) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The link {{ $labels.link }} has stopped copying {{ $value }} partitions"
          description: "A cluster link has stopped copying some partitions, because their logs in this cluster do not match the logs in the source cluster."
          runbook: "`odradek links describe LINK` names the cause, and what to do. If the source cluster has lost records, this cluster may hold the only copy of them. Read those records before you let the link continue."
      - alert: KafkaLinkBehind
        expr: "count by (job, link) ((odradek_link_lag_seconds > 60 or odradek_link_lag_seconds != odradek_link_lag_seconds) unless on (job, link, topic) odradek_link_failed_partitions)"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The cluster link {{ $labels.link }} is lagging behind its source cluster"
          description: "A cluster link is more than a minute behind its source cluster, or its lag is unknown. A failover now would lose the records that have not been copied yet."
          runbook: "`odradek links describe LINK` tells whether the source answers, and whether the link is paused. A new link first copies all existing records, so wait if the lag is falling. If the lag is growing, raise the link's throttle. For a distant source cluster, raise `max.partition.fetch.bytes`."
      - alert: KafkaLinkMissedRecords
        expr: "sum by (job, link) (odradek_link_missed_offsets) > 0"
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "The source cluster of the link {{ $labels.link }} deleted {{ $value }} offsets before they were copied"
          description: "The source of a cluster link has deleted records before they were copied. The link has skipped those records and continued with later records."
          runbook: "Raise the topic's retention in the source cluster, or raise the link's throttle so that the link copies faster. `odradek links describe LINK` names the skipped offsets, and `odradek links recover LINK` clears this report."
      - alert: KafkaLinkCannotSync
        expr: "count by (job, link) (odradek_link_sync_problems != 0)"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The cluster link {{ $labels.link }} cannot sync some topics, groups, ACLs or schemas"
          description: "A cluster link cannot copy some topics, settings, group offsets, ACLs or schemas."
          runbook: "`odradek links describe LINK` names each item that cannot be copied, and the reason. The link keeps retrying."
      - alert: KafkaLinkLeftRecordsBehind
        expr: "sum by (job, link) (odradek_link_left_behind_records) > 0"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The source cluster of the link {{ $labels.link }} has {{ $value }} offsets that were not copied to the promoted topics"
          description: "A linked topic was promoted, so it is no longer copied, but the source cluster has records of that topic that were not copied."
          runbook: "If the number of uncopied records is growing, a producer is still writing to the source cluster. Move that producer to this cluster. `odradek links describe LINK --partitions` shows the offsets at which you can read those records in the source cluster. This problem is reported until you delete the link or fail back."
      - alert: KafkaSiteWaits
        expr: "count by (job) (odradek_site_services_held == 1)"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The connectors, views and Iceberg tables of this site are on hold"
          description: "Connectors, views and Iceberg tables are on hold. Either the active site cannot reach the other site, which may have taken over, or a takeover has not finished."
          runbook: "`odradek site describe` shows the role of this site, and what the other site has answered. If you know that the other site has not taken over, run `odradek site go-on` to resume the work at this site. If a site command, such as a failover, was interrupted, run that command again."
      - alert: KafkaSiteNotProtected
        expr: "count by (job) (odradek_site_point_age_seconds > 60 or odradek_site_point_age_seconds != odradek_site_point_age_seconds)"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "No standby site has a recent recovery point"
          description: "There is no standby site, or a failover to the standby would lose more than a minute of writes or would break something that works at the active site."
          runbook: "`odradek site drill` shows what a failover would lose or break. After a failover, set up a new standby site: run `odradek site rejoin` against the site that was lost, or run `odradek site pair` against a new cluster."
      - alert: KafkaDelayedRecordsLate
        expr: "max by (job, topic) (odradek_delayed_behind_seconds) > 60"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The delayed records of the topic {{ $labels.topic }} are overdue for delivery"
          description: "Delayed records, jobs or schedules of a topic have been held up for over a minute. They are not lost."
          runbook: "Search the broker's log for `delayed records cannot be delivered now`. The matching line gives the reason, such as a topic without a leader. If the log has no such line, a transaction that has written to the topic `__delayed.TOPIC` is still open, and `odradek doctor` names that transaction. Have the producer end the transaction, or wait for the producer's `transaction.timeout.ms`."
      - alert: KafkaDelayedRecordsRefused
        expr: "sum by (job, topic) (increase(odradek_delayed_refused_records_total[5m])) > 0"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The topic {{ $labels.topic }} refuses a delayed record"
          description: "A delayed record is due, but its topic refuses the record because of its size or its schema. The broker retries the delivery every minute."
          runbook: "Search the broker's log for `a topic refuses a delayed record`. The matching line gives the reason. Change the topic setting that refuses the record, or cancel the record by its key. `odradek configs describe topic TOPIC` shows the settings. After the change, `odradek doctor` still reports the problem until the next delivery attempt."
      - alert: KafkaGroupBehind
        expr: "(max by (job, consumergroup, topic) (kafka_consumergroup_group_lag_seconds > 600 and ignoring (group) changes(kafka_consumergroup_current_offset[5m]) > 0) unless on (consumergroup, topic) label_replace(odradek_iceberg_table_stalled, \"consumergroup\", \"connect-$1\", \"connector\", \"(.+)\")) unless on (job, consumergroup) kafka_consumergroup_members{consumergroup=~\"_sql-view-.+\"}"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The consumer group {{ $labels.consumergroup }} is {{ $value }} seconds behind in the topic {{ $labels.topic }}"
          description: "A consumer group is making progress, but records wait more than ten minutes before the group reads them."
          runbook: "Add members to the group, up to one member for each partition. If only some partitions are behind, look for keys with far more records than others."
      - alert: KafkaTransactionHangs
        expr: "kafka_server_replicamanager_partitionswithlatetransactionscount > 0"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "A partition on {{ $labels.instance }} has a hanging transaction"
          description: "A transaction is open in a partition, and no coordinator will end it. Consumers with `read_committed` cannot get past it."
          runbook: "If the transaction's marker was lost together with damaged records, the transaction may have been committed. In that case, save its records before you abort it, and resend them afterwards. Abort the transaction with `kafka-transactions.sh abort --topic TOPIC --partition PARTITION --start-offset OFFSET`. `odradek doctor` prints this command with the values filled in."
      - alert: KafkaNodeOverloaded
        expr: "avg_over_time(kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent[5m]) < 0.1"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is overloaded"
          description: "The thread that handles a node's requests is busy more than 90% of the time, so requests have to wait."
          runbook: "Use more cores with `odradek start --processes auto`, or add brokers. Have producers send larger batches (`linger.ms`). `odradek debug bundle` collects a profile that shows where the node spends its time."
      - alert: KafkaTooManyOpenFiles
        expr: "process_open_fds / (process_max_fds - odradek_reserved_fds or process_max_fds) > 0.9 and on (job, instance) kafka_brokers"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The node {{ $labels.instance }} is close to its limit of open files"
          description: "A node is near its limit of open files. The node reserves its last file descriptors for its logs and for other nodes, and refuses new client connections."
          runbook: "Raise the limit of open files (`ulimit -n`, `LimitNOFILE`), and look for clients that never close their connections. `max.connections.per.ip` limits the connections of each address, and can be set while the node runs."
      - alert: KafkaCertificateExpires
        expr: "odradek_tls_certificate_expiry_seconds - time() < 14 * 86400"
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "The certificate of the listener {{ $labels.listener }} on {{ $labels.instance }} expires soon"
          description: "A listener's certificate expires within two weeks."
          runbook: "Replace the file that `ssl.keystore.location` names. The node loads the new certificate without a restart."
      - alert: KafkaLoginsFail
        expr: "sum by (job, instance, listener) (increase(kafka_server_socket_server_metrics_failed_authentication_total[5m])) > 20"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Clients are failing to authenticate at the listener {{ $labels.listener }} on {{ $labels.instance }}"
          description: "Clients keep failing the TLS handshake or the login at a listener."
          runbook: "The node's log names the addresses of these clients, and the reason for the failures. If the listener's certificate was just renewed, check that the clients trust its issuer. Otherwise, look for a client with an outdated password."
      - alert: KafkaKeysRefused
        expr: "odradek_tls_keys_refused > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The listener {{ $labels.listener }} on {{ $labels.instance }} has refused its new TLS keys"
          description: "A listener still uses its previous TLS keys, because the new keys are invalid or untrusted, or the new certificate lacks a name. After a restart, the node would use the new keys or fail to start."
          runbook: "Search the node's log for `cannot reload TLS keys` to find the reason, and correct the key and certificate files. If you removed a name from the certificate on purpose, restart the node to make it use the new certificate."
      - alert: KafkaRemoteStorageFails
        expr: "odradek_remote_storage_failing > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Tiered storage requests are failing on {{ $labels.instance }}"
          description: "Requests to the remote store of tiered storage are failing. Brokers keep their local segments, so their disks fill up, and consumers of remote records have to wait."
          runbook: "Correct the cause that `odradek doctor` names: the remote store's server, `remote.log.storage.url`, the credentials or their permissions. Uploads then resume automatically. If a broker's disk will fill up before then, enlarge the disk. Lowering `retention.ms` also frees space, but deletes the older remote records too."
      - alert: KafkaRemoteRecordsUnreadable
        expr: "odradek_remote_storage_unreadable > 0"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot read records from remote storage"
          description: "Consumers cannot read some of a partition's records from tiered storage. The usual cause is that objects in the remote store are missing or damaged."
          runbook: "If `remote.log.storage.url` or a mounted file system has changed, change it back. Otherwise, restore the objects in the remote store, and check whether a lifecycle rule of the store deletes them. To accept the loss, delete the unreadable records and all earlier records with `odradek delete-records TOPIC:PARTITION:OFFSET`. The offset in this command is the offset of the first record to keep."
      - alert: KafkaRemoteStoreNotShared
        expr: "odradek_remote_storage_unshared > 0"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The broker {{ $labels.instance }} does not use the same remote store as all other brokers"
          description: "A broker has no remote store, uses a different store from the other brokers, or cannot write to the store. As a partition's leader, that broker cannot serve the segments that other brokers have uploaded."
          runbook: "Give all nodes the same `remote.log.storage.url`. If the URL names a directory, that directory must be on a file system that all nodes share. If brokers have uploaded to different stores, first copy all objects into the store that you will keep."
      - alert: KafkaBackupOverdue
        expr: "max by (job) (odradek_backup_age_seconds > odradek_backup_max_age_seconds)"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The last backup of {{ $labels.job }} is {{ $value }} seconds old"
          description: "The last finished backup of this cluster is older than its `--max-age` allows."
          runbook: "Check that the job that takes the backups still runs on its schedule, and read the output of its last run. If backups are meant to be this far apart, run the backup command with a larger `--max-age`. If this cluster needs no more backups, delete the group `odradek-last-backup` with `odradek groups delete GROUP`."
