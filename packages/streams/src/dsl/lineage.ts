/** Records how a table is derived. An aggregate of its rows is right only as long as that stays the same. */
import { isGenerated } from '../topology/generated-name.ts';
import { type Lineage, lineageText } from '../topology/store-origin.ts';
import type { TableParts } from './parts.ts';

type Derived = Pick<TableParts<never, never>, 'lineage'> & {
  readonly source: {
    readonly historyMs?: number | undefined;
    readonly store?: { readonly name: string } | undefined;
  };
};

export function lineageOf({ lineage, source }: Derived): Lineage {
  // Not `source.stores()`, which would give a store to a table that needs none.
  const table = lineage ?? { type: 'table', store: givenName(source.store?.name) };
  // With another history, a restore chooses other rows among those that came out of order.
  const { historyMs } = source;
  return historyMs === undefined ? table : { type: 'versioned', table, historyMs };
}

/** A new store for the result starts empty, and so has no old values to subtract. */
export function derivedLineage(
  operator: string,
  parents: readonly Derived[],
  store: string | undefined,
): Lineage {
  const inputs = parents.map(lineageOf);
  if (operator === 'join' || operator === 'outerJoin')
    inputs.sort((a, b) => (lineageText(a) < lineageText(b) ? -1 : 1));
  return { type: 'derived', operator, inputs, store: givenName(store) };
}

function givenName(store: string | undefined): string | undefined {
  return store === undefined || isGenerated(store) ? undefined : store;
}
