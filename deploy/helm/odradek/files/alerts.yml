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
          runbook: "Read the end of its log, and start it again. It catches up by itself. If it runs, check that it reaches the controllers, and that its machine is not overloaded. If it will not come back, `odradek cluster drain --broker ID` copies its replicas to other brokers, and `odradek cluster unregister ID` then removes it. If no other broker can take them, add one first."
      - alert: KafkaBrokerSick
        expr: "max by (job, broker, cause) (odradek_broker_sick) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Broker {{ $labels.broker }} of the cluster {{ $labels.job }} is running but unhealthy: {{ $labels.cause }}"
          description: "A broker is running, but has a problem with its network, disk, processor, clock or open files. Where possible, other brokers lead its partitions and acknowledge writes without waiting for that broker."
          runbook: "`odradek doctor` says what to check for each cause. A restart seldom helps. The broker comes back by itself once it has been well for 20 seconds, or longer after a relapse. If its machine must be replaced, `odradek cluster drain --broker ID` copies its replicas to other brokers."
      - alert: KafkaBrokerUnreachable
        expr: "up == 0 and on (job, instance) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d]) or last_over_time(kafka_brokers[1d])) unless on (job) max by (job) (kafka_controller_kafkacontroller_fencedbrokercount and on (job, instance) kafka_controller_kafkacontroller_activecontrollercount == 1) > 0"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The node {{ $labels.instance }} of the cluster {{ $labels.job }} does not respond"
          description: "A node does not respond, although the controller has not fenced it. Requests from clients to that node wait or fail."
          runbook: "If it has just stopped or frozen, the controller takes it out within seconds, as long as the quorum has a majority. Otherwise its address cannot be reached from here. Check the network, its certificate, and `advertised.listeners` in its settings."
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
          runbook: "Start it, or check its network. If it is gone or has lost its disk, run `odradek cluster remove-voter ID`, and for its replacement `odradek cluster add-voter ID --at HOST:PORT`, with the address of the controller listener."
      - alert: KafkaPartitionsOffline
        expr: "max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount and on (job, instance) kafka_controller_kafkacontroller_activecontrollercount == 1) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions of the cluster {{ $labels.job }} have no leader"
          description: "Partitions have no leader, so they can be neither read nor written."
          runbook: "Start the brokers that have their replicas; `odradek topics describe TOPIC` lists them. `odradek cluster recover` shows what the partitions wait for, and can go on without those brokers. With Apache Kafka, `unclean.leader.election.enable=true` on the topic lets a replica lead that lacks records."
      - alert: KafkaTooFewReplicasInSync
        expr: "sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions of the cluster {{ $labels.job }} have too few in-sync replicas and refuse writes"
          description: "Partitions have fewer replicas in sync than `min.insync.replicas`. Producers with `acks=all` are refused."
          runbook: "Bring the missing brokers back, or free their disks if those are full. To write meanwhile, with less safety, lower the topic's `min.insync.replicas`."
      - alert: KafkaReplicasBehind
        expr: "sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0 unless on (job) (max by (job) (kafka_controller_kafkacontroller_fencedbrokercount and on (job, instance) kafka_controller_kafkacontroller_activecontrollercount == 1) > 0 or max by (job, broker, cause) (odradek_broker_sick) > 0 or kafka_log_logmanager_offlinelogdirectorycount > 0 or odradek_log_directory_usable_bytes / odradek_log_directory_total_bytes < 0.1)"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} partitions of the cluster {{ $labels.job }} have replicas that are out of sync"
          description: "Some replicas are out of sync, although their brokers are running."
          runbook: "After a restart, this ends when the broker has caught up. Otherwise check that broker's disk and network, and `follower.replication.throttled.rate`."
      - alert: KafkaInternalTopicBelowFactor
        expr: "min by (job, topic) (kafka_topic_partition_replicas{topic=~\"__consumer_offsets|__transaction_state|_schemas|_sql-catalog|_connect-.+\"}) == 1 and on (job) kafka_brokers >= 3"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The internal topic {{ $labels.topic }} of the cluster {{ $labels.job }} has only one replica"
          description: "Internal topics have fewer replicas than configured. Groups, transactions, schemas or connectors depend on these topics."
          runbook: "Start more brokers, or undo a drain. Odradek's controller then adds the replicas, if the disks have room. Under another controller, add them with `odradek topics alter TOPIC --replication-factor 3`."
      - alert: KafkaUncleanElection
        expr: "sum by (job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0"
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "The cluster {{ $labels.job }} may have lost records in an unclean leader election"
          description: "A partition's new leader is a replica that was out of sync, or is the partition's only replica and had crashed. Acknowledged records may have been lost."
          runbook: "The log of the node that was the active controller names the partitions: search it for \"unclean election\". Find out why all replicas that were in sync had failed. An only replica has lost nothing if its process died and its machine did not, or if its node was stopped after a disk had become full. Otherwise have producers send the records of that time again."
      - alert: KafkaCommittedRecordsTruncated
        expr: "odradek_committed_records_truncated_total > 0 and on (job, instance) odradek_log_directory_set_aside_bytes > 0"
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "The node {{ $labels.instance }} has truncated committed records and set them aside"
          description: "A replica had committed records that its leader, or the source cluster of its link, does not have. The broker has removed those records from the log, and keeps them in a separate directory for a time."
          runbook: "Search the log of the node for `set aside`, which names the directories. Read the records with `odradek log dump`, and send those again that are needed. Delete the directories, which ends this alert."
      - alert: KafkaDiskAlmostFull
        expr: "odradek_log_directory_usable_bytes / odradek_log_directory_total_bytes < 0.1"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The disk of the log directory {{ $labels.directory }} on {{ $labels.instance }} is almost full"
          description: "Less than 10% of a disk is free. A broker cannot write records to a full disk."
          runbook: "`odradek log dirs` shows the replicas. The rest is taken by other programs, or by directories that end in `-stray`. Lower `retention.ms` of the largest topics, or enlarge the disk. `retention.bytes` frees only whole segments. Retention frees the space after `log.retention.check.interval.ms` and `file.delete.delay.ms`. If other brokers have room, run `odradek cluster balance --execute`. Never delete the files of a running node."
      - alert: KafkaDiskFailed
        expr: "kafka_log_logmanager_offlinelogdirectorycount > 0"
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "A log directory on {{ $labels.instance }} has failed"
          description: "A broker has stopped using a log directory that failed. The replicas in that directory are offline."
          runbook: "The broker's log has the error. Free or replace the disk, and restart the broker. An empty disk must be formatted first: the broker's start names the command."
      - alert: KafkaLogDamaged
        expr: "odradek_log_damaged_replicas > 0"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} are damaged"
          description: "A replica has damaged or missing records that have not been repaired yet. Readers of the replica cannot get past those records."
          runbook: "Start all brokers with a replica of the partition: the records are copied from any that has them. If none has, the broker's log names the offsets and the command that gives them up. Check the disk of the broker."
      - alert: KafkaReplicasDiffer
        expr: "min by (job, topic, partition, broker) (odradek_log_first_differing_offset)"
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "The replica of partition {{ $labels.partition }} of {{ $labels.topic }} on broker {{ $labels.broker }} differs from other replicas, starting at offset {{ $value }}"
          description: "In-sync replicas of a partition contain different records. The records that consumers get depend on which replica is the leader."
          runbook: "Decide which replica is wrong: `odradek cluster verify TOPIC` compares them again, and `odradek log dump FILE --decoder text` shows the records of a segment on each broker. In a compacted topic, a key that only one has may be a deleted one. When `odradek cluster can-stop --broker ID` allows it, stop the broker of the wrong one. Move the partition's folder out of its log directory, and start it: it copies the records from the leader. Keep that folder until you have sent again the records that only it has. The report ends soon after the replica is back in sync."
      - alert: KafkaWritesRefused
        expr: "sum by (job, instance, reason) (odradek_recently_refused_batches >= 10) or (increase(odradek_refused_batches_total{reason=~\"too-few-replicas|storage|timeout\"}[2m]) > 0 unless on (job) (kafka_server_replicamanager_underminisrpartitioncount > 0 or kafka_log_logmanager_offlinelogdirectorycount > 0 or odradek_log_directory_usable_bytes / odradek_log_directory_total_bytes < 0.1))"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The broker {{ $labels.instance }} is refusing records from producers: {{ $labels.reason }}"
          description: "A broker is refusing records, which are lost unless their producer handles the error. If retrying cannot fix the error, this problem is reported until ten minutes after the last refusal."
          runbook: "The broker's log names the topic, the client and the error, at `records of a producer are refused`. `odradek configs describe topic TOPIC` shows the limits. For `timestamp`, compare the clocks of the producer and the broker, and see `message.timestamp.before.max.ms` and `message.timestamp.after.max.ms`. For `too-large`, raise `max.message.bytes`, or lower the producer's `batch.size`. For `invalid`, correct the producer: its records may lack a key in a compacted topic, or break the topic's schema. For `read-only`, it writes to an internal topic or to the copy of a link. For `too-few-replicas`, `storage` and `timeout`, producers try again for a time: check the followers and the disks."
      - alert: KafkaGroupStuck
        expr: "(max by (job, consumergroup, topic) (kafka_consumergroup_group_lag_seconds > 300 and ignoring (group) changes(kafka_consumergroup_current_offset[5m]) == 0 and ignoring (group) kafka_consumergroup_lag > 1) and on (job, consumergroup) kafka_consumergroup_members > 0) unless on (job, consumergroup) kafka_consumergroup_members{consumergroup=~\"_sql-view-.+\"}"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The consumer group {{ $labels.consumergroup }} is making no progress in the topic {{ $labels.topic }}"
          description: "A consumer group has members and unread records, but its committed offsets are not advancing."
          runbook: "`odradek groups describe GROUP` shows which member has the partition. Read its log. If none has, the group no longer reads the topic: remove its offsets with `odradek groups delete-offsets GROUP --topic TOPIC`. With `read_committed`, it may wait behind an open transaction, or be ahead of its commit by aborted records. If it fails on one record, fix the application. To skip the record, stop it, take the record's place from its error, and run `odradek groups reset-offsets GROUP --topic TOPIC:PARTITION --to-offset NEXT` with the offset after it. That also skips what lies between the last commit and the record. `--execute` applies it."
      - alert: KafkaGroupKeepsFailing
        expr: "(changes((odradek_consumergroup_epoch_left_without_commit > 0)[15m:15s]) >= 2) unless on (job, consumergroup) kafka_consumergroup_members{consumergroup=~\"_sql-view-.+\"}"
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "The members of the consumer group {{ $labels.consumergroup }} keep leaving before they commit any offset"
          description: "The members of a group keep joining and leaving, and have never committed an offset."
          runbook: "Read the log of its application, which probably crashes at its start. If it fails on one record, fix the application. To skip the record, stop it, take the record's place from its error, and run `odradek groups reset-offsets GROUP --topic TOPIC:PARTITION --to-offset NEXT` with the offset after it. That also skips what lies between the last commit and the record. `--execute` applies it."
      - alert: KafkaGroupHasNoOffset
        expr: "max by (job, consumergroup, topic) (odradek_consumergroup_offsets_without_commit{consumergroup!~\"console-consumer-[0-9]+|_sql-view-.+\"} > 1)"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The consumer group {{ $labels.consumergroup }} has never committed an offset in a partition of the topic {{ $labels.topic }}"
          description: "Records arrive in a partition that a group reads, but the group has never committed an offset there."
          runbook: "`odradek groups describe GROUP` shows which member has the partition. Read its log. If it fails on one record, fix the application. To skip the record, stop it, take the record's place from its error, and run `odradek groups reset-offsets GROUP --topic TOPIC:PARTITION --to-offset NEXT` with the offset after it. That also skips what lies between the last commit and the record. `--execute` applies it. If it keeps its position elsewhere, let it commit too, so that its lag can be seen."
      - alert: KafkaGroupAbandoned
        expr: "max by (job, consumergroup, topic) (kafka_consumergroup_group_lag_seconds > 300 and ignoring (group) changes(kafka_consumergroup_current_offset[5m]) == 0 and ignoring (group) kafka_consumergroup_lag > 1) and on (job, consumergroup) min_over_time(kafka_consumergroup_members{consumergroup!~\"connect-.+|_sql-view-.+\"}[2m]) == 0 and on (job, topic) changes(kafka_topic_partition_current_offset[60m]) > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The consumer group {{ $labels.consumergroup }} has unread records in the topic {{ $labels.topic }}, but has no members or keeps losing them"
          description: "A consumer group has no members, or its members keep exiting, while new records arrive and stay unread."
          runbook: "Start its application again, and read its log to see why it has ended. A batch job catches up at its next run. If it fails on one record, fix the application. To skip the record, stop it, take the record's place from its error, and run `odradek groups reset-offsets GROUP --topic TOPIC:PARTITION --to-offset NEXT` with the offset after it. That also skips what lies between the last commit and the record. `--execute` applies it. If the group is not needed, delete it with `odradek groups delete GROUP`."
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
          runbook: "`odradek configs describe topic TOPIC` shows the topic's retention. Raise `retention.ms` or `retention.bytes`, or make the consumer faster. The missed records cannot be read any more. The log of the partition's leader names the first offset. This is reported for ten minutes after the last miss."
      - alert: KafkaShareGroupStuck
        expr: "max by (job, group, topic) ((odradek_sharegroup_progress and changes(odradek_sharegroup_progress[5m]) == 0) + 1 < on (job, topic, partition) group_left () max by (job, topic, partition) (min_over_time(kafka_topic_partition_current_offset[5m])))"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The share group {{ $labels.group }} makes no progress in {{ $labels.topic }}"
          description: "A share group has records to process, but is not finishing any of them. The group's members are gone or stuck."
          runbook: "`odradek groups describe GROUP` shows its members. Start them, or read their logs. One job that takes this long looks the same. If the group is not needed, delete it with `odradek groups delete GROUP`."
      - alert: KafkaGroupAhead
        expr: "max by (job, consumergroup, topic) ((kafka_consumergroup_current_offset and ignoring (group) changes(kafka_consumergroup_current_offset[5m]) == 0) > on (job, topic, partition) group_left () max by (job, topic, partition) (kafka_topic_partition_current_offset)) unless on (job) (count by (job) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d])) unless on (job) kafka_controller_kafkacontroller_activecontrollercount == 1)"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The committed offset of the consumer group {{ $labels.consumergroup }} is beyond the end of a partition of the topic {{ $labels.topic }}"
          description: "A group's committed offset is beyond the end of a partition, which can happen after a restore, an unclean election or the recreation of the topic. The group may skip new records."
          runbook: "Stop its members. If nothing was written since the loss, move it to the end that is shown: `odradek groups reset-offsets GROUP --topic TOPIC:PARTITION --to-offset END --execute`. Otherwise that would skip the new records: use `--to-datetime` with the time of the loss instead, or `--to-earliest` for a recreated topic. For a share group, use `kafka-share-groups.sh --reset-offsets`."
      - alert: KafkaStreamsNotReady
        expr: "sum by (job) (kafka_server_group_coordinator_metrics_streams_group_count{state=\"NotReady\"}) > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} Streams applications of the cluster {{ $labels.job }} are not ready and run no tasks"
          description: "A Streams application has running instances but processes nothing, because a topic that it needs is missing or has the wrong number of partitions."
          runbook: "`odradek streams describe APPLICATION` says why: an input is missing or has got more partitions, or an internal topic may not be created. Create the input, or deploy a version that repartitions it. `odradek streams check FILE` names the count."
      - alert: KafkaConnectWorkersDown
        expr: "count by (job) (last_over_time(kafka_connect_worker_connector_count[1d]) > 0) unless on (job) kafka_connect_worker_connector_count"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "No Connect worker of {{ $labels.job }} responds"
          description: "Connectors are not running, because no worker of their Connect group is running."
          runbook: "Start the workers. For the worker of a node, see that node's log, and its `connect.listener`. If those workers were removed permanently, delete their status topic."
      - alert: KafkaConnectorFailed
        expr: "max by (job, connector) (max_over_time(kafka_connect_worker_connector_failed_task_count[2m])) > 0"
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: "The connector {{ $labels.connector }} has failed"
          description: "A connector or one of its tasks has failed, and copies nothing."
          runbook: "`odradek connect status CONNECTOR --url http://WORKER` shows the whole cause. For a worker with TLS, write `https`. Remove the cause, and run `odradek connect restart CONNECTOR --url http://WORKER`."
      - alert: KafkaConnectorLostData
        expr: "sum by (job, connector, code) (odradek_connect_problems{severity=\"data-lost\"}) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The connector {{ $labels.connector }} has lost data: {{ $labels.code }}"
          description: "A connector has failed to deliver some records or values, and will not deliver them unless you intervene."
          runbook: "`odradek connect status CONNECTOR --url http://WORKER` shows what is affected, and how to repair it. Then `odradek connect acknowledge CONNECTOR CODE --url http://WORKER` removes the problem. A restart does not."
      - alert: KafkaConnectorDataInDoubt
        expr: "sum by (job, connector, code) (odradek_connect_problems{severity=\"data-in-doubt\"}) > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The data that the connector {{ $labels.connector }} has copied may differ from the source data: {{ $labels.code }}"
          description: "The data that a connector has copied may differ from the source data."
          runbook: "`odradek connect status CONNECTOR --url http://WORKER` shows what is affected, and how to repair it. Then `odradek connect acknowledge CONNECTOR CODE --url http://WORKER` removes the problem. A restart does not."
      - alert: KafkaConnectorHasProblems
        expr: "sum by (job, connector, code) (odradek_connect_problems{severity=\"stalled\",code!~\"iceberg.table-behind|iceberg.retention-near\"}) > 0 unless on (job) (count by (job) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d])) unless on (job) kafka_controller_kafkacontroller_activecontrollercount == 1)"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Some of the work of the connector {{ $labels.connector }} is stalled: {{ $labels.code }}"
          description: "A connector is running, but some of its work is stalled. No data is lost while that work waits."
          runbook: "`odradek connect status CONNECTOR --url http://WORKER` shows all its problems, with advice. It goes on by itself when their cause is gone."
      - alert: KafkaSlotKeepsLog
        expr: "max by (job, connector, slot) (odradek_connect_kept_log_bytes > odradek_connect_kept_log_warning_bytes)"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The replication slot {{ $labels.slot }} of the connector {{ $labels.connector }} retains {{ $value }} bytes of the database's write-ahead log"
          description: "A connector's replication slot retains more of the database's write-ahead log than `slot.warning.bytes`, or more than half of what the server allows. The retained log can fill the database's disk, or the server may invalidate the slot."
          runbook: "`odradek connect status CONNECTOR --url http://WORKER` shows whether it is paused, stopped or failing. Resume or repair it: the log is freed as it catches up. If it runs, it may be taking a snapshot, or a long transaction may be open in the database. If that is usual there, raise `slot.warning.bytes`. If it is not needed, run `odradek connect delete CONNECTOR --url http://WORKER`, and the statements that this prints. Dropping the slot loses the changes that were not read."
      - alert: KafkaTableStalled
        expr: "count by (job, connector, topic, table) ((odradek_iceberg_table_stalled > 0 unless on (job, connector) sum by (job, connector, code) (odradek_connect_problems{severity=\"stalled\",code!~\"iceberg.table-behind|iceberg.retention-near\"}) > 0) or (label_replace(last_over_time(odradek_iceberg_table_stalled[7d]) and on (job, connector) kafka_connect_worker_connector_paused_task_count > 0, \"consumergroup\", \"connect-$1\", \"connector\", \"(.+)\") and on (consumergroup, topic) max by (job, consumergroup, topic) (kafka_consumergroup_group_lag_seconds > 300 and ignoring (group) changes(kafka_consumergroup_current_offset[5m]) == 0 and ignoring (group) kafka_consumergroup_lag > 1)))"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The Iceberg table {{ $labels.table }} is receiving no records from the topic {{ $labels.topic }}"
          description: "An Iceberg table has received no records for more than two commit intervals, although its topic has new records."
          runbook: "`odradek iceberg status TOPIC` shows whether its connector is paused, has failed, or cannot reach the store or the catalog. When it runs again, it goes on where the table ends. If the table is no longer needed, delete its connector. `odradek iceberg remove TOPIC` does that for one of `iceberg add`. If the topic was taken out of a connector, run `odradek groups delete-offsets connect-CONNECTOR --topic TOPIC`."
      - alert: KafkaTableRetentionNear
        expr: "max by (job, connector, topic, table) (odradek_iceberg_table_retention_near) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Retention will soon delete records of the topic {{ $labels.topic }} that have not been written to the Iceberg table {{ $labels.table }}"
          description: "Retention will soon delete, or has already deleted, records or tombstones that have not been written to an Iceberg table."
          runbook: "Keep the records until the table has caught up: `odradek configs alter topic TOPIC --set retention.ms=-1 --set retention.bytes=-1`. For a compacted topic, raise `delete.retention.ms`. `odradek iceberg status TOPIC` shows why the table is behind. When it is current, restore the retention."
      - alert: KafkaViewFailed
        expr: "max by (job, view) (max_over_time(odradek_sql_view_state{state=~\"failed|retrying\"}[2m]))"
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: "The view {{ $labels.view }} has failed"
          description: "A materialized view or stream has failed. Its topic is out of date."
          runbook: "`odradek sql \"SHOW VIEWS\"` has the whole error. Correct its cause. A view that is `retrying` then goes on by itself. For one that has `failed`, resume it with `odradek sql STATEMENT`. The statement is `ALTER MATERIALIZED VIEW` or `ALTER STREAM`, its name, and `RESUME`. It goes on where it stopped. If it cannot get past a record, change its query with `CREATE OR REPLACE`, or give it the option `bad_records = 'skip'`."
      - alert: KafkaViewStalled
        expr: "max by (job, view) (odradek_sql_view_state{state=~\"stalled\"}) unless on (job) (count by (job) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d])) unless on (job) kafka_controller_kafkacontroller_activecontrollercount == 1)"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The view {{ $labels.view }} is stalled"
          description: "A view is assigned to a worker, but the worker cannot make progress. The view's topic is out of date."
          runbook: "`odradek sql \"SHOW VIEWS\"` tells what it waits for, such as the schema registry or a partition. It goes on by itself when that is back."
      - alert: KafkaViewHasNoWorker
        expr: "max by (job, view) (odradek_sql_view_state{state=~\"waiting\"})"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "No worker is running the view {{ $labels.view }}"
          description: "A view is not running on any worker. The view's topic is out of date."
          runbook: "At least one node or `odradek sql-server` must run with `sql.views.worker.enable=true` and a schema registry. If one does, look in its log for `the SQL worker`."
      - alert: KafkaViewsUnknown
        expr: "((max by (job) (odradek_sql_views_unknown) == 1 unless on (job) odradek_sql_view_state) or max by (job) (max by (job, view) (odradek_sql_view_state{state=~\"unknown\"}) unless max by (job, view) (odradek_sql_view_state{state=~\"running|paused\"}))) unless on (job) (count by (job) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d])) unless on (job) kafka_controller_kafkacontroller_activecontrollercount == 1)"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The state of the SQL views of the cluster {{ $labels.job }} is unknown"
          description: "The cluster has views, but no SQL service reports their state. The views might not be running."
          runbook: "Run `odradek sql \"SHOW VIEWS\"`, and look in the logs of the nodes for `the SQL service`. If only `odradek sql-server` runs views, have Prometheus scrape its port in the job of this cluster."
      - alert: KafkaViewBehind
        expr: "((min by (job, view) (min_over_time(odradek_sql_view_lag[5m]) + min_over_time(odradek_sql_view_internal_lag[5m])) > 1000 and min by (job, view) (min_over_time(odradek_sql_view_lag[5m]) + min_over_time(odradek_sql_view_internal_lag[5m])) > max by (job, view) (max_over_time(odradek_sql_view_lag[5m] offset 8m) + max_over_time(odradek_sql_view_internal_lag[5m] offset 8m))) or max by (job, view) (label_replace(max by (job, consumergroup, topic) (kafka_consumergroup_group_lag_seconds > 300 and ignoring (group) changes(kafka_consumergroup_current_offset[5m]) == 0 and ignoring (group) kafka_consumergroup_lag > 1), \"view\", \"$1\", \"consumergroup\", \"_sql-view-(.+)-[0-9a-f]+\"))) and max by (job, view) (odradek_sql_view_state{state=~\"running|replacing|starting\"})"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The view {{ $labels.view }} does not keep up with its inputs"
          description: "A view is not keeping up with its input topics, or a new version of the view cannot take over from the running version."
          runbook: "`odradek sql \"SHOW VIEWS\"` has its lag and any error. A new view first reads all old records: if its lag falls, wait. If the lag does not move, look for an open transaction in its inputs, and at the log of its workers. If it grows, add workers, up to the number of its partitions, or make its query cheaper."
      - alert: KafkaViewLeavesOutRecords
        expr: "max by (job, view) (odradek_sql_view_late_records_total - odradek_sql_view_late_records_total offset 15m) > 0 or max by (job, view) (odradek_sql_view_bad_records_total - odradek_sql_view_bad_records_total offset 15m) > 0"
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "The view {{ $labels.view }} has skipped {{ $value }} records that arrived too late or could not be processed"
          description: "A view has recently skipped records that arrived too late or could not be processed, so its results do not include those records."
          runbook: "The topic with its name and `-rejected` tells which, and why: `odradek sql QUERY`, with a query such as `FROM \"name-rejected\"`. For late records, replace the view with a longer `grace`. For bad ones, correct their producer or the query."
      - alert: KafkaLinkFailed
        expr: "sum by (job, link) (odradek_link_failed_partitions) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The link {{ $labels.link }} has stopped copying {{ $value }} partitions"
          description: "A cluster link has stopped copying some partitions, because their logs in this cluster do not match the logs in the source cluster."
          runbook: "`odradek links describe LINK` names the cause, and what to do. If the source has lost records, the copy may be the only one that has them. Read them before you let the link go on."
      - alert: KafkaLinkBehind
        expr: "count by (job, link) ((odradek_link_lag_seconds > 60 or odradek_link_lag_seconds != odradek_link_lag_seconds) unless on (job, link, topic) odradek_link_failed_partitions)"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The cluster link {{ $labels.link }} is lagging behind its source cluster"
          description: "A cluster link is more than a minute behind its source cluster, or its lag is unknown. A failover now would lose the records that have not been copied yet."
          runbook: "`odradek links describe LINK` tells whether the source answers, and whether the link is paused. A new link first copies all old records: if its lag falls, wait. If it grows, raise the throttle, or `max.partition.fetch.bytes` for a distant source."
      - alert: KafkaLinkMissedRecords
        expr: "sum by (job, link) (odradek_link_missed_offsets) > 0"
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "The source cluster of the link {{ $labels.link }} deleted {{ $value }} offsets before they were copied"
          description: "The source of a cluster link has deleted records before they were copied. The link has skipped those records and continued with later records."
          runbook: "Raise the retention at the source, or the throttle of the link. `odradek links describe LINK` names the offsets, and `odradek links recover LINK` clears the report."
      - alert: KafkaLinkCannotSync
        expr: "count by (job, link) (odradek_link_sync_problems != 0)"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The cluster link {{ $labels.link }} cannot sync some topics, groups, ACLs or schemas"
          description: "A cluster link cannot copy some topics, settings, group offsets, ACLs or schemas."
          runbook: "`odradek links describe LINK` names each, and the reason. The link keeps trying."
      - alert: KafkaLinkLeftRecordsBehind
        expr: "sum by (job, link) (odradek_link_left_behind_records) > 0"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The source cluster of the link {{ $labels.link }} has {{ $value }} offsets that were not copied to the promoted topics"
          description: "A linked topic was promoted, so it is no longer copied, but the source cluster has records of that topic that were not copied."
          runbook: "If their number grows, a producer still writes to the source: move it. `odradek links describe LINK --partitions` shows the offsets at which to read them there. The report ends with the link, or with a failback."
      - alert: KafkaSiteWaits
        expr: "count by (job) (odradek_site_services_held == 1)"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The connectors, views and Iceberg tables of this site are on hold"
          description: "Connectors, views and Iceberg tables are on hold. Either the active site cannot reach the other site, which may have taken over, or a takeover has not finished."
          runbook: "`odradek site describe` tells the role of this site, and what the other one has answered. If you know that the other site has not taken over, `odradek site go-on` lets this one go on. Repeat a command that was interrupted."
      - alert: KafkaSiteNotProtected
        expr: "count by (job) (odradek_site_point_age_seconds > 60 or odradek_site_point_age_seconds != odradek_site_point_age_seconds)"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "No standby site has a recent recovery point"
          description: "There is no standby site, or a failover to the standby would lose more than a minute of writes or would break something that works at the active site."
          runbook: "`odradek site drill` tells what would be lost or break. After a failover, run `odradek site rejoin` against the site that was lost, or `odradek site pair` against a new cluster, to make that the standby."
      - alert: KafkaDelayedRecordsLate
        expr: "max by (job, topic) (odradek_delayed_behind_seconds) > 60"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The delayed records of the topic {{ $labels.topic }} are overdue for delivery"
          description: "Delayed records, jobs or schedules of a topic have been held up for over a minute. They are not lost."
          runbook: "The log of the broker has the reason, such as a topic without a leader, after `delayed records cannot be delivered now`. Without such a line, a transaction that has written to the topic `__delayed.TOPIC` is still open, and the doctor names it. Have its producer end it, or wait for its `transaction.timeout.ms`."
      - alert: KafkaDelayedRecordsRefused
        expr: "sum by (job, topic) (increase(odradek_delayed_refused_records_total[5m])) > 0"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The topic {{ $labels.topic }} refuses a delayed record"
          description: "A delayed record is due, but its topic refuses the record because of its size or its schema. The broker retries the delivery every minute."
          runbook: "The log of the broker has the reason, after `a topic refuses a delayed record`. Change the setting of the topic, or cancel the record by its key. `odradek configs describe topic TOPIC` shows the settings. After the change, the doctor reports the problem until the next try."
      - alert: KafkaGroupBehind
        expr: "(max by (job, consumergroup, topic) (kafka_consumergroup_group_lag_seconds > 600 and ignoring (group) changes(kafka_consumergroup_current_offset[5m]) > 0) unless on (consumergroup, topic) label_replace(odradek_iceberg_table_stalled, \"consumergroup\", \"connect-$1\", \"connector\", \"(.+)\")) unless on (job, consumergroup) kafka_consumergroup_members{consumergroup=~\"_sql-view-.+\"}"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The consumer group {{ $labels.consumergroup }} is {{ $value }} seconds behind in the topic {{ $labels.topic }}"
          description: "A consumer group is making progress, but records wait more than ten minutes before the group reads them."
          runbook: "Add members, up to one for each partition. If only some partitions are behind, look for keys with far more records than others."
      - alert: KafkaTransactionHangs
        expr: "kafka_server_replicamanager_partitionswithlatetransactionscount > 0"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "A partition on {{ $labels.instance }} has a hanging transaction"
          description: "A transaction is open in a partition, and no coordinator will end it. Consumers with `read_committed` cannot get past it."
          runbook: "If its marker was lost with damaged records, it may have been committed: save its records first, and send them again afterwards. End it with `kafka-transactions.sh abort --topic TOPIC --partition PARTITION --start-offset OFFSET`. The doctor knows these values."
      - alert: KafkaNodeOverloaded
        expr: "avg_over_time(kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent[5m]) < 0.1"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is overloaded"
          description: "The thread that handles a node's requests is busy more than 90% of the time, so requests have to wait."
          runbook: "Use more cores with `odradek start --processes auto`, or add brokers. Have producers send larger batches (`linger.ms`). `odradek debug bundle` shows where the time goes."
      - alert: KafkaTooManyOpenFiles
        expr: "process_open_fds / (process_max_fds - odradek_reserved_fds or process_max_fds) > 0.9 and on (job, instance) kafka_brokers"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The node {{ $labels.instance }} is close to its limit of open files"
          description: "A node is near its limit of open files. The node reserves its last file descriptors for its logs and for other nodes, and refuses new client connections."
          runbook: "Raise the limit (`ulimit -n`, `LimitNOFILE`), and look for clients that never close their connections. `max.connections.per.ip` limits the connections of each address, and can be set while the node runs."
      - alert: KafkaCertificateExpires
        expr: "odradek_tls_certificate_expiry_seconds - time() < 14 * 86400"
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "The certificate of the listener {{ $labels.listener }} on {{ $labels.instance }} expires soon"
          description: "A listener's certificate expires within two weeks."
          runbook: "Replace the file of `ssl.keystore.location`. The node uses it without a restart."
      - alert: KafkaLoginsFail
        expr: "sum by (job, instance, listener) (increase(kafka_server_socket_server_metrics_failed_authentication_total[5m])) > 20"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Clients are failing to authenticate at the listener {{ $labels.listener }} on {{ $labels.instance }}"
          description: "Clients keep failing the TLS handshake or the login at a listener."
          runbook: "The node's log names their addresses and the reason. If its certificate was just renewed, check that the clients trust the issuer. Otherwise look for an outdated password."
      - alert: KafkaKeysRefused
        expr: "odradek_tls_keys_refused > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The listener {{ $labels.listener }} on {{ $labels.instance }} has refused its new TLS keys"
          description: "A listener still uses its previous TLS keys, because the new keys are invalid or untrusted, or the new certificate lacks a name. After a restart, the node would use the new keys or fail to start."
          runbook: "Find the reason in the node's log, at `cannot reload TLS keys`, and correct the files. If a name is meant to go, restart the node."
      - alert: KafkaRemoteStorageFails
        expr: "odradek_remote_storage_failing > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Tiered storage requests are failing on {{ $labels.instance }}"
          description: "Requests to the remote store of tiered storage are failing. Brokers keep their local segments, so their disks fill up, and consumers of remote records have to wait."
          runbook: "Correct the cause that the doctor names: the server, `remote.log.storage.url`, the credentials or their permissions. Uploads resume by themselves. If a disk will not last, enlarge it. Lowering `retention.ms` also frees space, but deletes the older remote records too."
      - alert: KafkaRemoteRecordsUnreadable
        expr: "odradek_remote_storage_unreadable > 0"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot read records from remote storage"
          description: "Consumers cannot read some of a partition's records from tiered storage. The usual cause is that objects in the remote store are missing or damaged."
          runbook: "If `remote.log.storage.url` or a mount has changed, change it back. Otherwise restore the objects, and look for a lifecycle rule that deletes them. To give up these records and all before them, run `odradek delete-records TOPIC:PARTITION:OFFSET`. The offset is that of the first record to keep."
      - alert: KafkaRemoteStoreNotShared
        expr: "odradek_remote_storage_unshared > 0"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The broker {{ $labels.instance }} does not use the same remote store as all other brokers"
          description: "A broker has no remote store, uses a different store from the other brokers, or cannot write to the store. As a partition's leader, that broker cannot serve the segments that other brokers have uploaded."
          runbook: "Give all nodes the same `remote.log.storage.url`. A directory must be one shared file system. If brokers have uploaded to different stores, first copy all objects into the one that stays."
      - alert: KafkaBackupOverdue
        expr: "max by (job) (odradek_backup_age_seconds > odradek_backup_max_age_seconds)"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The last backup of {{ $labels.job }} is {{ $value }} seconds old"
          description: "The last finished backup of this cluster is older than its `--max-age` allows."
          runbook: "Check that the job that takes the backups still runs on its schedule, and read the output of its last run. If backups are meant to be this far apart, give them a larger `--max-age`. If this cluster needs no more backups, delete the group `odradek-last-backup` with `odradek groups delete GROUP`."
