/** What the content of a store was made from, where its kind does not say enough. Stored in the manifest. */

export type StoreOrigin =
  /** One side of a join of streams, with the input topics of that side. */
  | { readonly type: 'join-side'; readonly inputs: readonly string[] }
  /** The aggregate of a regrouped table, which subtracts the old rows of that table. */
  | { readonly type: 'totals'; readonly table: Lineage }
  | { readonly type: 'suppress'; readonly waitsFor: 'forMs' | 'window-closes' };

/** How a table is derived from stored ones. `store` is left out if its name is generated. */
export type Lineage =
  | { readonly type: 'table'; readonly store?: string | undefined }
  | {
      readonly type: 'derived';
      readonly operator: string;
      readonly inputs: readonly Lineage[];
      readonly store?: string | undefined;
    }
  | { readonly type: 'versioned'; readonly table: Lineage; readonly historyMs: number };

/** Release 0.3.0 knows an origin only by this text, so it must not change. */
export function originText(origin: StoreOrigin): string {
  if (origin.type === 'totals') return lineageText(origin.table);
  return origin.type === 'suppress' ? origin.waitsFor : origin.inputs.join();
}

/** Such as `filter(leftJoin(orders, shops))`. */
export function lineageText(lineage: Lineage): string {
  if (lineage.type === 'table') return lineage.store ?? 'a table';
  if (lineage.type === 'versioned')
    return `${lineageText(lineage.table)} with ${lineage.historyMs} ms of history`;
  const { operator, inputs, store } = lineage;
  return `${operator}(${inputs.map(lineageText).join(', ')})${store === undefined ? '' : ` as ${store}`}`;
}

export function isSameOrigin(a: StoreOrigin | undefined, b: StoreOrigin | undefined): boolean {
  return a !== undefined && a.type === b?.type && originText(a) === originText(b);
}

export function storesIn(lineage: Lineage): string[] {
  if (lineage.type === 'versioned') return storesIn(lineage.table);
  const own = lineage.store === undefined ? [] : [lineage.store];
  return lineage.type === 'table' ? own : [...own, ...lineage.inputs.flatMap(storesIn)];
}
