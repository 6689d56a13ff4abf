/** The runbooks of connectors, Iceberg tables, the schema registry and views. */
import type { Runbook } from './runbook.ts';

const DATA_PROBLEM_STEPS = [
  '`odradek connect status CONNECTOR --url http://WORKER` shows what is affected, and how to repair it.',
  "After the repair, run `odradek connect acknowledge CONNECTOR CODE --url http://WORKER` to remove the problem from the connector's status. Restarting the connector does not remove the problem.",
];

export const serviceRunbooks = {
  ConnectWorkersDown: {
    severity: 'critical',
    meaning: 'Connectors are not running, because no worker of their Connect group is running.',
    steps: [
      "Start the Connect workers. If a worker runs inside a node, check that node's log and its `connect.listener` setting.",
      'If those workers were removed permanently, delete their status topic.',
    ],
  },
  ConnectorFailed: {
    severity: 'critical',
    meaning: 'A connector or one of its tasks has failed, and copies nothing.',
    steps: [
      '`odradek connect status CONNECTOR --url http://WORKER` shows the full error. If the worker uses TLS, write `https` in the URL.',
      'Remove the cause, and run `odradek connect restart CONNECTOR --url http://WORKER`.',
    ],
  },
  ConnectorLostData: {
    severity: 'critical',
    meaning:
      'A connector has failed to deliver some records or values, and will not deliver them unless you intervene.',
    steps: DATA_PROBLEM_STEPS,
  },
  ConnectorDataInDoubt: {
    severity: 'warning',
    meaning: 'The data that a connector has copied may differ from the source data.',
    steps: DATA_PROBLEM_STEPS,
  },
  ConnectorHasProblems: {
    severity: 'warning',
    meaning:
      'A connector is running, but some of its work is stalled. No data is lost while that work waits.',
    steps: [
      "`odradek connect status CONNECTOR --url http://WORKER` shows all of the connector's problems, with advice. The stalled work continues automatically when the cause is gone.",
    ],
  },
  SlotKeepsLog: {
    severity: 'critical',
    meaning:
      "A connector's replication slot retains more of the database's write-ahead log than `slot.warning.bytes`, or more than half of what the server allows. The retained log can fill the database's disk, or the server may invalidate the slot.",
    steps: [
      '`odradek connect status CONNECTOR --url http://WORKER` shows whether the connector is paused, stopped or failing. Resume or repair the connector. The database frees the write-ahead log as the connector catches up.',
      'If the connector is running, it may be taking a snapshot, or a long transaction may be open in the database. If that is normal for this database, raise `slot.warning.bytes`.',
      'If the connector is not needed, run `odradek connect delete CONNECTOR --url http://WORKER`, and then run the SQL statements that the command prints. Dropping the slot loses the changes that the connector has not read.',
    ],
  },
  TableStalled: {
    severity: 'warning',
    meaning:
      'An Iceberg table has received no records for more than two commit intervals, although its topic has new records.',
    steps: [
      "`odradek iceberg status TOPIC` shows whether the table's connector is paused, has failed, or cannot reach the object store or the catalog. When the connector runs again, it continues after the last record in the table.",
      'If the table is no longer needed, delete its connector. For a table that was created with `iceberg add`, run `odradek iceberg remove TOPIC` to do so.',
      "If the topic was removed from the connector's configuration, run `odradek groups delete-offsets connect-CONNECTOR --topic TOPIC`.",
    ],
  },
  TableRetentionNear: {
    severity: 'critical',
    meaning:
      'Retention will soon delete, or has already deleted, records or tombstones that have not been written to an Iceberg table.',
    steps: [
      'Keep the records until the table has caught up: `odradek configs alter topic TOPIC --set retention.ms=-1 --set retention.bytes=-1`. For a compacted topic, raise `delete.retention.ms`.',
      "`odradek iceberg status TOPIC` shows why the table is behind. When the table has caught up, restore the topic's retention settings.",
    ],
  },
  RegistryUnreachable: {
    severity: 'critical',
    meaning:
      'The schema registry does not respond. Clients can use only the schemas that they have already loaded.',
    steps: [
      "Check the registry's address, and read the registry's log. The registry needs the topic `_schemas`.",
    ],
  },
  ViewFailed: {
    severity: 'critical',
    meaning: 'A materialized view or stream has failed. Its topic is out of date.',
    steps: [
      '`odradek sql "SHOW VIEWS"` shows the full error. Correct the cause of the error. A view in the state `retrying` then continues automatically.',
      "If the view is in the state `failed`, resume it with `odradek sql STATEMENT`. The statement is `ALTER MATERIALIZED VIEW` or `ALTER STREAM`, followed by the view's name and `RESUME`. The view continues where it stopped.",
      "If the view cannot get past a record, change the view's query with `CREATE OR REPLACE`, or give the view the option `bad_records = 'skip'`.",
    ],
  },
  ViewStalled: {
    severity: 'critical',
    meaning:
      "A view is assigned to a worker, but the worker cannot make progress. The view's topic is out of date.",
    steps: [
      '`odradek sql "SHOW VIEWS"` shows what the view is waiting for, such as the schema registry or a partition. The view continues automatically when that is available again.',
    ],
  },
  ViewHasNoWorker: {
    severity: 'critical',
    meaning: "A view is not running on any worker. The view's topic is out of date.",
    steps: [
      'At least one node or `odradek sql-server` must run with `sql.views.worker.enable=true` and a schema registry.',
      'If such a process is running, search its log for `the SQL worker`.',
    ],
  },
  ViewsUnknown: {
    severity: 'warning',
    meaning:
      'The cluster has views, but no SQL service reports their state. The views might not be running.',
    steps: [
      'Run `odradek sql "SHOW VIEWS"`, and look in the logs of the nodes for `the SQL service`.',
      "If views run only in `odradek sql-server`, add that server's port to the Prometheus job that scrapes this cluster.",
    ],
  },
  ViewBehind: {
    severity: 'warning',
    meaning:
      'A view is not keeping up with its input topics, or a new version of the view cannot take over from the running version.',
    steps: [
      '`odradek sql "SHOW VIEWS"` shows the view\'s lag and any error. A new view first reads all existing records, so wait if the lag is falling.',
      "If the lag does not change, look for an open transaction in the view's input topics, and read the logs of the view's workers.",
      "If the lag is growing, add workers, up to the number of the view's partitions, or make the view's query cheaper.",
    ],
  },
  ViewLeavesOutRecords: {
    severity: 'warning',
    meaning:
      'A view has recently skipped records that arrived too late or could not be processed, so its results do not include those records.',
    steps: [
      'The topic whose name is the view\'s name followed by `-rejected` shows which records were skipped, and why. Read that topic with `odradek sql QUERY`, using a query such as `FROM "name-rejected"`.',
      "If the records were late, replace the view with a version that has a longer `grace`. If the records could not be processed, correct their producer or the view's query.",
    ],
  },
  ViewMissesFields: {
    severity: 'warning',
    meaning:
      'A view may get null for a field that was removed or renamed in the schema of an input.',
    steps: [
      'Replace the view with a query that uses the fields of the current schema. Older records have a renamed field only under its old name, so read such a field with `coalesce(new, old)`.',
    ],
  },
} as const satisfies Record<string, Runbook>;
