/**
 * The manifest as release 0.3.0 writes and reads it, with English text for the kind of a store, its
 * topics and its origin. This is the only file that parses that text.
 */
import {
  layoutOf,
  SIMPLE_LAYOUTS,
  type SimpleKind,
  type StoreKind,
} from '../../stores/store-kind.ts';
import { type Lineage, originText, type StoreOrigin } from '../../topology/store-origin.ts';
import type { Manifest, StoreEntry, UnloggedEntry } from './manifest.ts';

export interface Format1 extends Omit<Manifest, 'stores' | 'unlogged'> {
  readonly stores: readonly Format1Store[];
  readonly unlogged?: readonly (Omit<UnloggedEntry, 'kind'> & { readonly layout: string })[];
}

interface Format1Store extends Omit<StoreEntry, 'kind' | 'topics' | 'origin'> {
  readonly layout?: string | undefined;
  /** `INPUT,INPUT > OUTPUT,OUTPUT` */
  readonly place?: string | undefined;
  readonly feeds?: readonly string[] | undefined;
  readonly subtracts?: true | undefined;
  readonly origin?: string | undefined;
}

export function fromFormat1({ stores, unlogged, ...rest }: Format1): Manifest {
  return {
    ...rest,
    stores: stores.map(storeFrom),
    ...(unlogged && {
      unlogged: unlogged.map(({ layout, ...entry }) => ({ ...entry, kind: kindFrom(layout) })),
    }),
  };
}

/** With the fields in the order of 0.3.0, which compares manifests as JSON text. */
export function toFormat1({ subtopologies, stores, unlogged, ...rest }: Manifest): Format1 {
  return {
    subtopologies,
    stores: stores.map(storeTo),
    ...rest,
    ...(unlogged && {
      unlogged: unlogged.map(({ name, kind, ...entry }) => ({
        name,
        layout: layoutOf(kind),
        ...entry,
      })),
    }),
  };
}

function storeTo(store: StoreEntry): Format1Store {
  const { name, changelog, kind, topics, origin, ...scalars } = store;
  const { retentionMs, windowSizeMs, windowTimeZone, historyMs, ...rest } = scalars;
  return {
    name,
    changelog,
    layout: kind && layoutOf(kind),
    retentionMs,
    windowSizeMs,
    windowTimeZone,
    historyMs,
    place: topics && `${topics.inputs.join()} > ${topics.outputs.join()}`,
    feeds: topics?.feeds,
    subtracts: origin?.type === 'totals' || undefined,
    origin: origin && originText(origin),
    ...rest,
  };
}

function storeFrom(stored: Format1Store): StoreEntry {
  const { layout, place, feeds, subtracts: _, origin, ...rest } = stored;
  const kind = layout === undefined ? undefined : kindFrom(layout);
  const [inputs = [], outputs = []] = place?.split(' > ').map(listFrom) ?? [];
  return {
    ...rest,
    kind,
    topics: place === undefined ? undefined : { inputs, outputs, feeds: feeds ?? inputs },
    origin: origin === undefined ? undefined : originFrom(origin, kind),
  };
}

function kindFrom(layout: string): StoreKind {
  const simple = Object.entries(SIMPLE_LAYOUTS).find(([, text]) => text === layout);
  if (simple !== undefined) return { type: simple[0] as SimpleKind };
  const [, steps] = /^matches of "(.*)"$/s.exec(layout) ?? [];
  if (steps !== undefined) return { type: 'pattern', steps };
  const [, timeZone] = /^time windows of a day in (.+)$/.exec(layout) ?? [];
  if (timeZone !== undefined) return { type: 'day-windows', timeZone };
  const [, type, size] = /^(time|sliding) windows of ([\d.e+]+) ms$/.exec(layout) ?? [];
  if (type === 'time' || type === 'sliding')
    return { type: `${type}-windows`, sizeMs: Number(size) };
  // Only `windowStore` lets its caller choose the text.
  return { type: 'windows', label: layout === 'windows' ? undefined : layout };
}

function originFrom(text: string, kind: StoreKind | undefined): StoreOrigin {
  if (kind?.type === 'join-windows') return { type: 'join-side', inputs: listFrom(text) };
  if (kind?.type !== 'suppress-buffer') return { type: 'totals', table: lineageFrom(text) };
  return { type: 'suppress', waitsFor: text === 'forMs' ? 'forMs' : 'window-closes' };
}

function lineageFrom(text: string): Lineage {
  const [, table, history] = /^(.+) with ([\d.e+]+) ms of history$/.exec(text) ?? [];
  if (table !== undefined)
    return { type: 'versioned', table: lineageFrom(table), historyMs: Number(history) };
  const [, operator, inputs = '', store] = /^([\w-]+)\((.*)\)(?: as (.+))?$/.exec(text) ?? [];
  if (operator === undefined)
    return { type: 'table', store: text === 'a table' ? undefined : text };
  return { type: 'derived', operator, inputs: argumentsIn(inputs).map(lineageFrom), store };
}

/** Splits at the commas outside of parentheses. */
function argumentsIn(text: string): string[] {
  const parts: string[] = [];
  for (const piece of text.split(', ')) {
    const last = parts.at(-1) ?? '';
    const isOpen = last.split('(').length > last.split(')').length;
    parts.push(isOpen ? `${parts.pop()}, ${piece}` : piece);
  }
  return parts;
}

function listFrom(text: string): string[] {
  return text === '' ? [] : text.split(',');
}
