/** Checks Iceberg tables by the reports in their groups, so also while their sinks do not run. */
import {
  describeTables,
  type TableDescription,
  tableProblemCodes,
} from '@odradek/operations/iceberg';
import { some } from '@odradek/world/text';
import type { Affected, Patient, Symptoms } from './check.ts';

/** `connectors` are all that the workers have, if that is known. `undefined` in a cluster without tables. */
export async function checkTables(
  patient: Patient,
  connectors: Promise<ReadonlySet<string> | undefined>,
): Promise<Symptoms | undefined> {
  const { admin, how, nowMs } = patient;
  const tables = await describeTables(admin, { how, nowMs, groups: await patient.groups() });
  if (tables.length === 0) return undefined;
  const known = await connectors;
  const isLeftOver = ({ connector }: TableDescription): boolean =>
    connector !== undefined && known?.has(connector) === false;
  const kept = tables.filter((table) => !isLeftOver(table));
  const isStalled = ({ condition }: TableDescription): boolean => condition?.state === 'stalled';
  return {
    TableStalled: kept.filter(isStalled).map(affected),
    TableRetentionNear: kept.filter(({ condition }) => condition?.isRetentionNear).map(affected),
    remarks: [
      ...remarkOnUnknown(kept.filter(({ condition }) => condition === undefined)),
      ...remarkOnLeftOver(tables.filter(isLeftOver).filter(isStalled)),
    ],
  };
}

/** Leaves out the problems of connectors that a finding about their table repeats. */
export function withoutTables(ofConnect: Symptoms, ofTables: Symptoms | undefined): Symptoms {
  const { TableStalled = [], TableRetentionNear = [] } = ofTables ?? {};
  const nameIn = (each: string | Affected, name: string): string =>
    typeof each === 'string' ? '' : String(each.names[name]);
  const reported = new Set(
    [...TableStalled, ...TableRetentionNear].map((each) => nameIn(each, 'CONNECTOR')),
  );
  const isRepeated = (each: string | Affected): boolean =>
    tableProblemCodes.includes(nameIn(each, 'CODE')) && reported.has(nameIn(each, 'CONNECTOR'));
  const { ConnectorHasProblems: problems = [] } = ofConnect;
  return { ...ofConnect, ConnectorHasProblems: problems.filter((each) => !isRepeated(each)) };
}

function affected({ topic, connector, report, condition }: TableDescription): Affected {
  const { table, completeMs } = report;
  const since =
    completeMs === undefined
      ? 'has never been complete'
      : `was last complete at ${new Date(completeMs).toISOString()}`;
  return {
    text: `${table} lacks ${condition?.lagRecords} records of ${topic}, and ${since}`,
    names: { TOPIC: topic, ...(connector !== undefined && { CONNECTOR: connector }) },
  };
}

function remarkOnUnknown(tables: readonly TableDescription[]): string[] {
  if (tables.length === 0) return [];
  return [
    `The lag of these Iceberg tables is unknown, since a partition has no leader that knows its end: ${some(tables.map(({ report }) => report.table))}.`,
  ];
}

function remarkOnLeftOver(tables: readonly TableDescription[]): string[] {
  if (tables.length === 0) return [];
  return [
    `The Iceberg tables of these groups get no records, and the workers have no connector for them: ${some([...new Set(tables.map(({ group }) => group))])}. If it was deleted, \`odradek groups delete GROUP\` removes what is left.`,
  ];
}
