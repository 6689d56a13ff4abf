/** Lists the Iceberg tables of any Kafka cluster by the reports in its groups, without asking Connect or a store. */
import {
  type Admin,
  type CommittedOffset,
  type GroupListing,
  isBrokerError,
  SpecialTime,
} from '@odradek/client/any-world';
import {
  keptMsOf,
  type PartitionLag,
  type TableCondition,
  type TableReport,
  tableConditionOf,
  tableReportOf,
} from './table-report.ts';

export interface TableDescription {
  readonly topic: string;
  readonly group: string;
  /** Undefined if the group has a name of its own. A deleted connector leaves its group behind. */
  readonly connector: string | undefined;
  readonly report: TableReport;
  /** Whether the table exists, and has got records or lacks none. */
  readonly hasBegun: boolean;
  /** Undefined while a partition has no leader that knows its offsets. */
  readonly condition: TableCondition | undefined;
}

export interface DescribeTablesOptions {
  readonly nowMs: number;
  /** All by default. */
  readonly topic?: string | undefined;
  /** For a caller that has listed them already. */
  readonly groups?: readonly GroupListing[];
  readonly how?: { readonly signal?: AbortSignal | undefined; readonly timeoutMs?: number };
}

interface Reported {
  readonly group: string;
  readonly topic: string;
  readonly report: TableReport;
  readonly offsets: readonly CommittedOffset[];
}

export const SINK_GROUP_PREFIX = 'connect-';
const REQUESTS_AT_ONCE = 20;

/** Sorted by topic. Tables whose topic is gone are left out. */
export async function describeTables(
  admin: Admin,
  options: DescribeTablesOptions,
): Promise<TableDescription[]> {
  const { groups = await admin.listGroups(options.how) } = options;
  const queue = groups.filter(mayHaveTables).values();
  const tables: TableDescription[] = [];
  const work = async (): Promise<void> => {
    for (const { id } of queue)
      for (const reported of await reportsIn(admin, id, options))
        tables.push(...(await describeTable(admin, reported, options)));
  };
  await Promise.all(Array.from({ length: REQUESTS_AT_ONCE }, work));
  return tables.sort((a, b) => (`${a.topic} ${a.group}` < `${b.topic} ${b.group}` ? -1 : 1));
}

/** The sink never joins its group, but may have taken it over from Apache's, which does. */
function mayHaveTables({ id, state, protocolType }: GroupListing): boolean {
  const hasMembers = state === 'Stable';
  return !hasMembers && (protocolType === '' || id.startsWith(SINK_GROUP_PREFIX));
}

async function reportsIn(
  admin: Admin,
  group: string,
  { topic: wanted, how }: DescribeTablesOptions,
): Promise<Reported[]> {
  const all = await admin.listGroupOffsets(group, undefined, how);
  return [...Map.groupBy(all, ({ topic }) => topic)].flatMap(([topic, offsets]) => {
    if (wanted !== undefined && topic !== wanted) return [];
    const [report] = offsets.flatMap(({ metadata }) => tableReportOf(metadata) ?? []);
    return report === undefined ? [] : { group, topic, report, offsets };
  });
}

async function describeTable(
  admin: Admin,
  { group, topic, report, offsets }: Reported,
  { nowMs, how }: DescribeTablesOptions,
): Promise<TableDescription[]> {
  const [description] = await admin.describeTopics([topic], how).catch((error: unknown) => {
    if (!isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
    return [];
  });
  if (description === undefined) return [];
  const led = description.partitions.filter(({ leader }) => leader >= 0);
  const offsetsAt = async (timestamp: number): Promise<ReadonlyMap<number, number>> => {
    const found = await admin.listOffsets(
      led.map(({ partition }) => ({ topic, partition, timestamp })),
      { ...how, isolation: 'read_committed', skipUnavailable: true },
    );
    return new Map(found.map(({ partition, offset }) => [partition, offset]));
  };
  const [starts, ends, keptMs] = await Promise.all([
    offsetsAt(SpecialTime.earliest),
    offsetsAt(SpecialTime.latest),
    keptMsIn(admin, topic, how),
  ]);
  const stored = new Map(offsets.map(({ partition, offset }) => [partition, offset]));
  const partitions = led.flatMap(({ partition }): PartitionLag[] => {
    const [start = -1, end = -1] = [starts.get(partition), ends.get(partition)];
    return start < 0 || end < 0 ? [] : [{ start, end, offset: stored.get(partition) ?? start }];
  });
  const isKnown = partitions.length === description.partitions.length;
  const hasRecords = partitions.some(({ start, offset }) => offset > start);
  const isOfSink = group.startsWith(SINK_GROUP_PREFIX);
  return [
    {
      topic,
      group,
      connector: isOfSink ? group.slice(SINK_GROUP_PREFIX.length) : undefined,
      report,
      hasBegun: report.uuid !== undefined && (hasRecords || report.completeMs !== undefined),
      condition: isKnown ? tableConditionOf(report, { partitions, keptMs }, nowMs) : undefined,
    },
  ];
}

/** Without the permission to see the settings, only the offsets tell that retention is near. */
async function keptMsIn(
  admin: Admin,
  topic: string,
  how: DescribeTablesOptions['how'],
): Promise<number> {
  const [configs] = await admin
    .describeConfigs([{ type: 'topic', name: topic }], how)
    .catch((error: unknown) => {
      if (!isBrokerError(error, 'TOPIC_AUTHORIZATION_FAILED')) throw error;
      return [];
    });
  return keptMsOf((setting) => configs?.entries.find(({ name }) => name === setting)?.value);
}
