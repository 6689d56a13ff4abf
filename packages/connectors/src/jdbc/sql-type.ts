/** What the sink knows about the type of a column. Only the dialects read the names of types. */

export type SqlType =
  | { readonly kind: 'integer' | 'float'; readonly bits: number }
  /** `scale` is the limit for the digits after the point, if there is one. */
  | { readonly kind: 'decimal' | 'money'; readonly scale: number | undefined }
  | {
      readonly kind: 'text';
      readonly charsMax?: number | undefined;
      /** Spaces at the end mean nothing in `char(n)`. */
      readonly isPadded?: boolean;
      /** MariaDB's JSON is a `longtext`. */
      readonly mayBeJson?: boolean;
    }
  | {
      readonly kind: 'time' | 'timestamp';
      readonly hasZone: boolean;
      /** The digits after the point of its seconds. Undefined if it keeps a time as text. */
      readonly secondDigits: number | undefined;
      /** It may be negative, or longer than a day. */
      readonly isDuration?: boolean;
    }
  | { readonly kind: 'json'; readonly roundsNumbers: boolean }
  | { readonly kind: 'bits'; readonly form: 'text' | 'bytes'; readonly length: number }
  | { readonly kind: 'array'; readonly item: SqlType }
  | { readonly kind: 'boolean' | 'bytes' | 'date' | 'year' | 'interval' }
  | { readonly kind: 'uuid' | 'point' | 'shape' | 'hstore' | 'other' };

export type ColumnKind = SqlType['kind'];

/** A double holds integers of up to 53 bits. */
const BITS_IN_DOUBLE_MAX = 32;

/** The limit for the digits after the point, if it is an exact number that has one. */
export function scaleOf(type: SqlType): number | undefined {
  if (type.kind === 'integer') return 0;
  return type.kind === 'decimal' || type.kind === 'money' ? type.scale : undefined;
}

export function isForTimes({ kind }: SqlType): boolean {
  return kind === 'date' || kind === 'time' || kind === 'timestamp';
}

/** Whether `wanted` holds more values than `present`, and all of those. No type is wider than itself, so changes end. */
export function isWider(wanted: SqlType, present: SqlType): boolean {
  switch (present.kind) {
    case 'integer':
      if (wanted.kind === 'integer') return wanted.bits > present.bits;
      if (wanted.kind === 'float') return wanted.bits === 64 && present.bits <= BITS_IN_DOUBLE_MAX;
      return wanted.kind === 'decimal' || wanted.kind === 'text';
    case 'float':
      return wanted.kind === 'float' ? wanted.bits > present.bits : wanted.kind === 'text';
    case 'decimal':
      if (wanted.kind !== 'decimal') return wanted.kind === 'text';
      return (wanted.scale ?? Infinity) > (present.scale ?? Infinity);
    case 'uuid':
      return wanted.kind === 'text';
    case 'date':
      return wanted.kind === 'timestamp';
    case 'array':
      return wanted.kind === 'array' && isWider(wanted.item, present.item);
    default:
      return false;
  }
}
