groups:
  - name: odradek
    rules:
      - alert: KafkaBrokerDown
        expr: "max by (job) (kafka_controller_kafkacontroller_fencedbrokercount and on (job, instance) kafka_controller_kafkacontroller_activecontrollercount == 1) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} brokers of {{ $labels.job }} are down"
          description: "A broker has lost its session with the controller, or was unregistered while it had replicas. Its partitions have one replica less."
          runbook: "Read the end of its log, and start it again. It catches up by itself. If it runs, check that it reaches the controllers, and that its machine is not overloaded. If it is gone for good, `odradek cluster drain --broker ID` copies its replicas to other brokers."
      - alert: KafkaNoController
        expr: "count by (job) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d])) unless on (job) kafka_controller_kafkacontroller_activecontrollercount == 1"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has no active controller"
          description: "No node reports that it leads the quorum. Topics cannot change, and failed leaders are not replaced."
          runbook: "Check that Prometheus reaches the nodes. Start the controllers that are down: more than half of them must run. `odradek quorum` lists them."
      - alert: KafkaPartitionsOffline
        expr: "max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount and on (job, instance) kafka_controller_kafkacontroller_activecontrollercount == 1) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} have no leader"
          description: "Partitions have no leader, so they can be neither read nor written."
          runbook: "Start the brokers that have their replicas; `odradek topics describe TOPIC` lists them. `odradek cluster recover` shows what the partitions wait for, and can go on without those brokers. With Apache Kafka, `unclean.leader.election.enable=true` on the topic lets a replica lead that lacks records."
      - alert: KafkaTooFewReplicasInSync
        expr: "sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} refuse writes"
          description: "Partitions have fewer replicas in sync than `min.insync.replicas`. Producers with `acks=all` are refused."
          runbook: "Bring the missing brokers back. To write meanwhile, with less safety, lower the topic's `min.insync.replicas`."
      - alert: KafkaReplicasBehind
        expr: "sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0 unless on (job) (max by (job) (kafka_controller_kafkacontroller_fencedbrokercount and on (job, instance) kafka_controller_kafkacontroller_activecontrollercount == 1) > 0 or kafka_log_logmanager_offlinelogdirectorycount > 0)"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} have replicas out of sync"
          description: "Replicas are out of sync although their brokers run."
          runbook: "After a restart, this ends when the broker has caught up. Otherwise check that broker's disk and network, and `follower.replication.throttled.rate`."
      - alert: KafkaUncleanElection
        expr: "sum by (job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0"
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} may have lost records"
          description: "A replica became leader that was not in sync. Acknowledged records may be lost."
          runbook: "Find out why all replicas that were in sync had failed. Have producers send the records of that time again."
      - alert: KafkaCommittedRecordsTruncated
        expr: "odradek_committed_records_truncated_total > 0 and on (job, instance) odradek_log_directory_set_aside_bytes > 0"
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has set committed records aside"
          description: "A replica had committed records that its leader lacks. It keeps them aside for a time."
          runbook: "Search the log of the node for `set aside`, which names the directories. Read the records with `odradek log dump`, and send those again that are needed. Delete the directories, which ends this alert."
      - alert: KafkaDiskAlmostFull
        expr: "odradek_log_directory_usable_bytes / odradek_log_directory_total_bytes < 0.1"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} is almost full"
          description: "Less than a tenth of a disk is free. A full disk takes no records."
          runbook: "`odradek log dirs` shows what takes the space. Lower `retention.ms` or `retention.bytes` of the largest topics, or enlarge the disk. Retention frees the space after `log.retention.check.interval.ms` and `file.delete.delay.ms`. If other brokers have room, run `odradek cluster balance --execute`. Never delete the files of a running node."
      - alert: KafkaDiskFailed
        expr: "kafka_log_logmanager_offlinelogdirectorycount > 0"
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "A log directory on {{ $labels.instance }} has failed"
          description: "A broker has given up a log directory. The replicas in it are offline."
          runbook: "The broker's log has the error. Free or replace the disk, and restart the broker."
      - alert: KafkaLogDamaged
        expr: "odradek_log_damaged_replicas > 0"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} are damaged"
          description: "A replica has damaged or missing records that are not repaired yet. Its readers stop there."
          runbook: "Start all brokers with a replica of the partition: the records are copied from any that has them. If none has, the broker's log names the offsets and the command that gives them up. Check the disk of the broker."
      - alert: KafkaGroupStuck
        expr: "max by (job, consumergroup, topic) (kafka_consumergroup_group_lag_seconds > 300 and ignoring (group) changes(kafka_consumergroup_current_offset[5m]) == 0 and ignoring (group) kafka_consumergroup_lag > 1) and on (job, consumergroup) kafka_consumergroup_members > 0"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The group {{ $labels.consumergroup }} is stuck in {{ $labels.topic }}"
          description: "A group has members and records to read, but its offsets do not move."
          runbook: "`odradek groups describe GROUP` shows which member has the partition. Read its log. If it fails on one record, fix the application, or stop it and skip the record with `odradek groups reset-offsets`."
      - alert: KafkaGroupBehind
        expr: "max by (job, consumergroup, topic) (kafka_consumergroup_group_lag_seconds > 600 and ignoring (group) changes(kafka_consumergroup_current_offset[5m]) > 0)"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The group {{ $labels.consumergroup }} is {{ $value }} seconds behind in {{ $labels.topic }}"
          description: "A group makes progress, but its records wait for more than ten minutes."
          runbook: "Add members, up to one for each partition. If only some partitions are behind, look for keys with far more records than others."
      - alert: KafkaTransactionHangs
        expr: "kafka_server_replicamanager_partitionswithlatetransactionscount > 0"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "A transaction hangs on {{ $labels.instance }}"
          description: "A transaction is open in a partition, and no coordinator will end it. Consumers with `read_committed` cannot get past it."
          runbook: "If its marker was lost with damaged records, it may have been committed: save its records first, and send them again afterwards. End it with the `kafka-transactions.sh abort` command that `odradek doctor` shows, adding `--bootstrap-server`."
      - alert: KafkaNodeOverloaded
        expr: "avg_over_time(kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent[5m]) < 0.1"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is overloaded"
          description: "A node's thread is busy more than nine tenths of the time, so requests wait."
          runbook: "Use more cores with `odradek start --processes auto`, or add brokers. Have producers send larger batches (`linger.ms`). `odradek debug bundle` shows where the time goes."
      - alert: KafkaTooManyOpenFiles
        expr: "process_open_fds / process_max_fds > 0.9 and on (job, instance) kafka_brokers"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is running out of open files"
          description: "A node is near its limit of open files. At the limit, new connections fail."
          runbook: "Raise the limit (`ulimit -n`, `LimitNOFILE`), and look for clients that never close their connections."
      - alert: KafkaCertificateExpires
        expr: "odradek_tls_certificate_expiry_seconds - time() < 14 * 86400"
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "The certificate of {{ $labels.listener }} on {{ $labels.instance }} expires soon"
          description: "A listener's certificate expires within two weeks."
          runbook: "Replace the file of `ssl.keystore.location`. The node uses it without a restart."
      - alert: KafkaKeysRefused
        expr: "odradek_tls_keys_refused > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.listener }} on {{ $labels.instance }} has refused its new TLS keys"
          description: "A listener still uses its former keys, because the new ones are invalid or lack a name. A restart would use the new ones, or fail."
          runbook: "Find the reason in the node's log, at `cannot reload TLS keys`, and correct the files. If a name is meant to go, restart the node."
