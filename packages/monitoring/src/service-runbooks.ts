/** The runbooks of connectors, Iceberg tables, the schema registry and views. */
import type { Runbook } from './runbook.ts';

const DATA_PROBLEM_STEPS = [
  '`odradek connect status CONNECTOR --url http://WORKER` shows what is affected, and how to repair it.',
  'Then `odradek connect acknowledge CONNECTOR CODE --url http://WORKER` removes the problem. A restart does not.',
];

export const serviceRunbooks = {
  ConnectWorkersDown: {
    severity: 'critical',
    meaning: 'Connectors are not running, because no worker of their Connect group is running.',
    steps: [
      "Start the workers. For the worker of a node, see that node's log, and its `connect.listener`.",
      'If those workers were removed permanently, delete their status topic.',
    ],
  },
  ConnectorFailed: {
    severity: 'critical',
    meaning: 'A connector or one of its tasks has failed, and copies nothing.',
    steps: [
      '`odradek connect status CONNECTOR --url http://WORKER` shows the whole cause. For a worker with TLS, write `https`.',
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
      '`odradek connect status CONNECTOR --url http://WORKER` shows all its problems, with advice. It goes on by itself when their cause is gone.',
    ],
  },
  SlotKeepsLog: {
    severity: 'critical',
    meaning:
      "A connector's replication slot retains more of the database's write-ahead log than `slot.warning.bytes`, or more than half of what the server allows. The retained log can fill the database's disk, or the server may invalidate the slot.",
    steps: [
      '`odradek connect status CONNECTOR --url http://WORKER` shows whether it is paused, stopped or failing. Resume or repair it: the log is freed as it catches up.',
      'If it runs, it may be taking a snapshot, or a long transaction may be open in the database. If that is usual there, raise `slot.warning.bytes`.',
      'If it is not needed, run `odradek connect delete CONNECTOR --url http://WORKER`, and the statements that this prints. Dropping the slot loses the changes that were not read.',
    ],
  },
  TableStalled: {
    severity: 'warning',
    meaning:
      'An Iceberg table has received no records for more than two commit intervals, although its topic has new records.',
    steps: [
      '`odradek iceberg status TOPIC` shows whether its connector is paused, has failed, or cannot reach the store or the catalog. When it runs again, it goes on where the table ends.',
      'If the table is no longer needed, delete its connector. `odradek iceberg remove TOPIC` does that for one of `iceberg add`.',
      'If the topic was taken out of a connector, run `odradek groups delete-offsets connect-CONNECTOR --topic TOPIC`.',
    ],
  },
  TableRetentionNear: {
    severity: 'critical',
    meaning:
      'Retention will soon delete, or has already deleted, records or tombstones that have not been written to an Iceberg table.',
    steps: [
      'Keep the records until the table has caught up: `odradek configs alter topic TOPIC --set retention.ms=-1 --set retention.bytes=-1`. For a compacted topic, raise `delete.retention.ms`.',
      '`odradek iceberg status TOPIC` shows why the table is behind. When it is current, restore the retention.',
    ],
  },
  RegistryUnreachable: {
    severity: 'critical',
    meaning:
      'The schema registry does not respond. Clients can use only the schemas that they have already loaded.',
    steps: ['Check its address, and read its log. It needs the topic `_schemas`.'],
  },
  ViewFailed: {
    severity: 'critical',
    meaning: 'A materialized view or stream has failed. Its topic is out of date.',
    steps: [
      '`odradek sql "SHOW VIEWS"` has the whole error. Correct its cause. A view that is `retrying` then goes on by itself.',
      'For one that has `failed`, resume it with `odradek sql STATEMENT`. The statement is `ALTER MATERIALIZED VIEW` or `ALTER STREAM`, its name, and `RESUME`. It goes on where it stopped.',
      "If it cannot get past a record, change its query with `CREATE OR REPLACE`, or give it the option `bad_records = 'skip'`.",
    ],
  },
  ViewStalled: {
    severity: 'critical',
    meaning:
      "A view is assigned to a worker, but the worker cannot make progress. The view's topic is out of date.",
    steps: [
      '`odradek sql "SHOW VIEWS"` tells what it waits for, such as the schema registry or a partition. It goes on by itself when that is back.',
    ],
  },
  ViewHasNoWorker: {
    severity: 'critical',
    meaning: "A view is not running on any worker. The view's topic is out of date.",
    steps: [
      'At least one node or `odradek sql-server` must run with `sql.views.worker.enable=true` and a schema registry.',
      'If one does, look in its log for `the SQL worker`.',
    ],
  },
  ViewsUnknown: {
    severity: 'warning',
    meaning:
      'The cluster has views, but no SQL service reports their state. The views might not be running.',
    steps: [
      'Run `odradek sql "SHOW VIEWS"`, and look in the logs of the nodes for `the SQL service`.',
      'If only `odradek sql-server` runs views, have Prometheus scrape its port in the job of this cluster.',
    ],
  },
  ViewBehind: {
    severity: 'warning',
    meaning:
      'A view is not keeping up with its input topics, or a new version of the view cannot take over from the running version.',
    steps: [
      '`odradek sql "SHOW VIEWS"` has its lag and any error. A new view first reads all old records: if its lag falls, wait.',
      'If the lag does not move, look for an open transaction in its inputs, and at the log of its workers.',
      'If it grows, add workers, up to the number of its partitions, or make its query cheaper.',
    ],
  },
  ViewLeavesOutRecords: {
    severity: 'warning',
    meaning:
      'A view has recently skipped records that arrived too late or could not be processed, so its results do not include those records.',
    steps: [
      'The topic with its name and `-rejected` tells which, and why: `odradek sql QUERY`, with a query such as `FROM "name-rejected"`.',
      'For late records, replace the view with a longer `grace`. For bad ones, correct their producer or the query.',
    ],
  },
  ViewMissesFields: {
    severity: 'warning',
    meaning:
      'A view may get null for a field that was removed or renamed in the schema of an input.',
    steps: [
      'Replace the view with a query that uses the present fields. Older records have only the former name, so a renamed field needs `coalesce(new, old)`.',
    ],
  },
} as const satisfies Record<string, Runbook>;
