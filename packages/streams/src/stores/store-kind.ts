/** What a store holds. A store cannot take over the state of another kind. */

/** Stored in an application's manifest: a case can be added, but not renamed. */
export type StoreKind =
  | { readonly type: SimpleKind }
  /** The store of a processor, with the `layout` that its author gave it. */
  | { readonly type: 'windows'; readonly label?: string | undefined }
  /** Their keys have only the start of a window, so the size belongs to the kind. */
  | { readonly type: 'time-windows' | 'sliding-windows'; readonly sizeMs: number }
  | { readonly type: 'day-windows'; readonly timeZone: string }
  /** `steps` is only ever compared: see `outlineOf`. */
  | { readonly type: 'pattern'; readonly steps: string };

export type SimpleKind =
  | 'table'
  | 'key-value'
  | 'key-value-with-headers'
  | 'sessions'
  | 'join-windows'
  | 'join-buffer'
  | 'unjoined-records'
  | 'subscriptions'
  | 'suppress-buffer'
  | 'custom';

export const SIMPLE_LAYOUTS: Readonly<Record<SimpleKind, string>> = {
  table: 'table',
  'key-value': 'keys and values',
  'key-value-with-headers': 'keys and values with headers',
  sessions: 'sessions',
  'join-windows': 'join windows',
  'join-buffer': 'buffered records',
  'unjoined-records': 'unjoined records',
  subscriptions: 'subscriptions',
  'suppress-buffer': 'suppressed updates',
  custom: 'custom',
};

/** The name of a kind. Release 0.3.0 knows a kind only by this text, so it must not change. */
export function layoutOf(kind: StoreKind): string {
  switch (kind.type) {
    case 'windows':
      return kind.label ?? 'windows';
    case 'time-windows':
      return `time windows of ${kind.sizeMs} ms`;
    case 'sliding-windows':
      return `sliding windows of ${kind.sizeMs} ms`;
    case 'day-windows':
      return `time windows of a day in ${kind.timeZone}`;
    case 'pattern':
      return `matches of "${kind.steps}"`;
    default:
      return SIMPLE_LAYOUTS[kind.type];
  }
}

/** By name, since a processor's window store may take over an aggregation's by giving its `layout`. */
export function isSameKind(a: StoreKind | undefined, b: StoreKind | undefined): boolean {
  return a !== undefined && b !== undefined && layoutOf(a) === layoutOf(b);
}
