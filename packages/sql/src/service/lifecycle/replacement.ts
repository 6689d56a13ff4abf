/** Decides what `CREATE OR REPLACE` does to a view. It changes nothing itself, so `EXPLAIN` can tell the same. */
import { isDeepStrictEqual } from 'node:util';
import { foldCase } from '@odradek/records';
import {
  nextOf,
  planOf,
  type StoredView,
  type ViewVersion,
  versionsOf,
} from '../../catalog/stored-view.ts';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { type Column, quotedName, typeText } from '../../model/types.ts';
import { hasSameState, hasState } from '../../views/plan/explain.ts';
import { type Plan, storedText } from '../../views/plan/plan.ts';
import { usedFieldsOf } from '../../views/plan/used-fields.ts';

export type Replacement = 'unchanged' | 'outdated' | 'called off' | 'keeps state' | 'rebuilds';

export const replacementTexts: Readonly<Record<Replacement, string>> = {
  unchanged: 'Nothing changes, since the view has this query and these options already.',
  outdated:
    'Nothing changes. Its inputs have other columns or types by now, which its topic or its state cannot take. To use them, create it under another name, or drop it first.',
  'called off': 'The running version stays, and the one that was to replace it is deleted.',
  'keeps state': 'The state is kept: the new version goes on where the old one stops.',
  rebuilds:
    'The state is not kept: the new version is built beside the old one, and takes over when it has caught up.',
};

/** A version that has no place in the catalog yet. */
export type Draft = Omit<ViewVersion, 'applicationId' | 'revision' | 'schemaIds'>;

/** Throws a `SqlError` if the view cannot be replaced so. */
export function replacementOf(view: StoredView, draft: Draft, plan: Plan): Replacement {
  const hasSameStatement = (version: ViewVersion) =>
    version.source === draft.source &&
    isDeepStrictEqual(version.inputs, draft.inputs) &&
    canGoOn(version);
  const isSame = (version: ViewVersion) => {
    const old = hasSameStatement(version) ? planOf(version) : undefined;
    return old !== undefined && storedText(usedFieldsOf(old)) === storedText(usedFieldsOf(plan));
  };
  const newest = nextOf(view) ?? view.current;
  if (isSame(newest)) return 'unchanged';
  if (isSame(view.current)) return 'called off';
  try {
    return changeOf(view, draft, plan);
  } catch (error) {
    // A file of statements must stay applicable while the schemas of the inputs evolve.
    if (error instanceof SqlError && hasSameStatement(newest)) return 'outdated';
    throw error;
  }
}

export function changesNothing(replacement: Replacement): boolean {
  return replacement === 'unchanged' || replacement === 'outdated';
}

function changeOf(view: StoredView, draft: Draft, plan: Plan): Replacement {
  checkTopic(view, plan);
  const old = planOf(view.current);
  const hasNewTopic = view.current.inputs.some(({ topic, id }) =>
    draft.inputs.some((input) => input.topic === topic && input.id !== id),
  );
  if (old !== undefined && canGoOn(view.current) && !hasNewTopic) {
    if (hasSameState(old, plan)) return 'keeps state';
    if (view.kind === 'stream' && !hasState(old) && !hasState(plan)) return 'keeps state';
  }
  if (view.kind === 'table') return 'rebuilds';
  throw new SqlError(
    sqlStates.notSupported,
    `The new version of ${view.name} cannot go on with the state and offsets of the old one, and a stream cannot take back the rows that it has written. Create it under another name, or drop the stream first.`,
  );
}

function canGoOn(version: ViewVersion): boolean {
  return planOf(version) !== undefined && version.groupOffsets !== 'lost';
}

export function replaced(
  view: StoredView,
  replacement: Replacement,
  next: ViewVersion,
): StoredView {
  if (changesNothing(replacement)) return view;
  const abandoned = nextOf(view)?.applicationId ?? view.current.applicationId;
  const retired = [
    ...view.retired,
    ...(abandoned === view.current.applicationId ? [] : [abandoned]),
  ];
  if (replacement === 'called off') return { ...view, retired, phase: { type: 'steady' } };
  const added = next.columns.filter(
    ({ name }) => columnNamed(view.knownColumns, name) === undefined,
  );
  const { applicationId, revision, acceptedGaps, groupOffsets } = view.current;
  return {
    ...view,
    retired,
    knownColumns: [...view.knownColumns, ...added],
    phase:
      replacement === 'rebuilds'
        ? { type: 'building', next: { ...next, revision: revision + 1 } }
        : {
            type: 'switching',
            next: { ...next, applicationId, acceptedGaps, groupOffsets, revision: revision + 1 },
          },
  };
}

/** A reader would go on with nulls in a column that is gone. */
export function checkReaders(name: string, plan: Plan, readers: readonly StoredView[]): void {
  const inputs = readers.flatMap(versionsOf).flatMap((version) => planOf(version)?.inputs ?? []);
  const used = inputs.flatMap(({ topic, columns }) => (topic === name ? columns : []));
  for (const { source } of used)
    if (typeof source === 'object' && columnNamed(plan.output.columns, source.field) === undefined)
      throw new SqlError(
        sqlStates.invalidStatement,
        `Another view reads the column ${quotedName(source.field)} of ${name}. Keep the column, or change that view first.`,
      );
}

function checkTopic({ name, knownColumns, partitionCount }: StoredView, plan: Plan): void {
  if (plan.partitionCount !== partitionCount)
    throw new SqlError(
      sqlStates.notSupported,
      `The topic ${name} has ${partitionCount} partitions, which a new version cannot change. Leave that option out, or drop the view first.`,
    );
  for (const column of plan.output.columns) {
    const [before, after] = [columnNamed(knownColumns, column.name) ?? column, column].map(
      ({ type }) => typeText(type),
    );
    if (before !== after)
      throw new SqlError(
        sqlStates.invalidStatement,
        `The column ${quotedName(column.name)} is ${before} in the records of ${name}, and would become ${after}. Cast it, give it another name, or drop the view first.`,
      );
  }
}

function columnNamed(columns: readonly Column[], name: string): Column | undefined {
  return columns.find((column) => foldCase(column.name) === foldCase(name));
}
