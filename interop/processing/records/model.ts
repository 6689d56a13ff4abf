/** A seeded history of a table's schemas and rows, and what each reader must make of it. It uses nothing of the product. */
import { Dice } from '../../connect/iceberg/dice.ts';

export const formats = [
  'avro',
  'protobuf',
  'captured as JSON',
  'captured as Avro',
  'json schema',
] as const;
type Format = (typeof formats)[number];

/** As text. Integers have their digits, and times are in UTC, with six digits and no zone. */
export type Value = string | null;

export interface Field {
  /** The same through renames. It is also Protobuf's number. */
  readonly id: number;
  /** The present one first. */
  readonly names: readonly [string, ...string[]];
  readonly type: 'int' | 'long' | 'text' | 'decimal' | 'time';
  /** What a record that lacks the field has. */
  readonly fallback: Value;
  /** The default of a later version, which no reader must give to old records. */
  readonly laterDefault?: string;
}

export interface Version {
  readonly fields: readonly Field[];
  /** That of the field which this version has renamed. Later versions have no alias for it. */
  readonly renamedId?: number;
  readonly key: {
    readonly type: 'int' | 'long';
    readonly hasTenant: boolean;
    readonly note: string;
  };
}

export type Change =
  | { readonly type: 'add' | 'remove' | 'widen' | 'change default'; readonly field: Field }
  | { readonly type: 'rename'; readonly field: Field; readonly name: string }
  | { readonly type: 'comment on key' | 'widen key' | 'add tenant' };

export interface Write {
  readonly version: Version;
  readonly id: number;
  /** `undefined` is the tenant of all keys that name none. */
  readonly tenant: string | undefined;
  /** By the ids of the fields. A deletion has none. */
  readonly values: ReadonlyMap<number, Value> | undefined;
}

export const [REF, AMOUNT, LABEL] = [1, 2, 3];
/** As a Java long, each begins like a schema id from 1 on, and goes on like a record of a key. */
const LOOKS_LIKE_ID = 0x1_80_80_01;
const WRITES_PER_STEP = 12;

export class History {
  readonly format: Format;
  readonly keyKind: 'schema' | 'text' | 'long';
  readonly versions: Version[];
  readonly writes: Write[] = [];
  readonly #dice: Dice;
  #fieldCount = 0;

  constructor(seed: number) {
    this.#dice = new Dice(seed);
    this.format = formats[seed % formats.length] ?? 'avro';
    this.keyKind = this.isCaptured
      ? 'schema'
      : this.#dice.pick(['schema', 'schema', 'schema', 'text', 'long']);
    const isJson = this.format === 'json schema';
    // Neither of these has decimals, and all integers of JSON are long.
    const price = this.format === 'protobuf' ? 'int' : isJson ? 'text' : 'decimal';
    const types = ['text', isJson ? 'long' : 'int', 'text', price, 'time'] as const;
    const fields = ['ref', 'amount', 'label', 'price', 'placed'].map((name, at) =>
      this.#newField(name, types[at] ?? 'text', null),
    );
    this.versions = [
      { fields, key: { type: isJson ? 'long' : 'int', hasTenant: false, note: '' } },
    ];
  }

  get isCaptured(): boolean {
    return this.format.startsWith('captured');
  }

  get newest(): Version {
    return this.versions.at(-1) as Version;
  }

  /** The last write of each key that has not deleted it. */
  get rows(): Write[] {
    const last = new Map(this.writes.map((write) => [refOf(write), write]));
    return [...last.values()].filter(({ values }) => values !== undefined);
  }

  /** As the last version that had it. */
  field(id: number): Field {
    return this.versions
      .flatMap(({ fields }) => fields)
      .findLast((each) => each.id === id) as Field;
  }

  isPresent(id: number): boolean {
    return this.newest.fields.some((field) => field.id === id);
  }

  /** What a reader shows for a field of that row. */
  valueOf({ values }: Write, id: number): Value {
    if (values?.has(id)) return values.get(id) ?? null;
    return this.isPresent(id) ? this.field(id).fallback : null;
  }

  /** Adds a version. */
  change(): Change {
    const { fields, key } = this.newest;
    const change = this.#dice.pick(this.#possibleChanges());
    const each = (edit: (field: Field) => Field | []): Field[] =>
      fields.flatMap((field) =>
        'field' in change && field.id === change.field.id ? edit(field) : field,
      );
    const versions: Record<Change['type'], () => Partial<Version>> = {
      add: () => ({ fields: [...fields, ...('field' in change ? [change.field] : [])] }),
      remove: () => ({ fields: each(() => []) }),
      widen: () => ({ fields: each((field) => ({ ...field, type: 'long' })) }),
      'change default': () => ({ fields: each((field) => ({ ...field, laterDefault: 'later' })) }),
      rename: () => ({
        renamedId: 'field' in change ? change.field.id : 0,
        fields: each((field) => ({
          ...field,
          names: ['name' in change ? change.name : '', ...field.names],
        })),
      }),
      'comment on key': () => ({ key: { ...key, note: `version ${this.versions.length}` } }),
      'widen key': () => ({ key: { ...key, type: 'long' } }),
      'add tenant': () => ({ key: { ...key, hasTenant: true } }),
    };
    this.versions.push({ fields, key, ...versions[change.type]() });
    return change;
  }

  /** The first is by the newest version, and is no deletion. Older producers go on, except in a database. */
  write(): Write[] {
    const dice = this.#dice;
    const writes = Array.from({ length: WRITES_PER_STEP }, (_, index): Write => {
      const version =
        index > 0 && !this.isCaptured && dice.oneIn(3) ? dice.pick(this.versions) : this.newest;
      const id =
        this.keyKind === 'long' ? dice.below(3) * LOOKS_LIKE_ID + dice.below(2) : dice.below(6);
      const tenant = version.key.hasTenant && dice.oneIn(3) ? 'us' : undefined;
      const place = { version, id, tenant };
      if (index > 0 && dice.oneIn(5)) return { ...place, values: undefined };
      const values = version.fields.map(
        (field) => [field.id, field.id === REF ? refOf(place) : this.#value(field)] as const,
      );
      return { ...place, values: new Map(values) };
    });
    this.writes.push(...writes);
    return writes;
  }

  #possibleChanges(): Change[] {
    const { fields, key } = this.newest;
    const step = this.versions.length;
    const fallback = this.format === 'avro' && this.#dice.oneIn(2) ? 'none' : null;
    const used = fields.filter(({ id }) => id === AMOUNT || id === LABEL);
    const hasKeySchema = this.keyKind === 'schema';
    // A database may reuse a name too, but its snapshot then replaces all old records.
    const [unusedName] = used
      .flatMap(({ names }) => names.slice(1))
      .filter((name) => !fields.some(({ names }) => names[0] === name));
    const name = (!this.isCaptured && unusedName) || `extra${step}`;
    const renamed = this.format === 'json schema' ? [] : used;
    return [
      { type: 'add', field: this.#newField(name, 'text', fallback) },
      ...fields
        .filter((field) => field.fallback === 'none' && !field.laterDefault)
        .map((field) => ({ type: 'change default', field }) as const),
      ...renamed.map(
        (field) => ({ type: 'rename', field, name: `${field.names.at(-1)}${step}` }) as const,
      ),
      ...used
        .flatMap((field) => ({ type: field.type === 'int' ? 'widen' : 'remove', field }) as const)
        .filter(({ field }) => field.type !== 'long'),
      ...(hasKeySchema && key.type === 'int' ? [{ type: 'widen key' } as const] : []),
      ...(hasKeySchema && ['avro', 'json schema'].includes(this.format)
        ? [{ type: 'comment on key' } as const]
        : []),
      ...(hasKeySchema && !this.isCaptured && !key.hasTenant
        ? [{ type: 'add tenant' } as const]
        : []),
    ];
  }

  #newField(name: string, type: Field['type'], fallback: Value): Field {
    const zero = type === 'text' ? '' : '0';
    return {
      id: ++this.#fieldCount,
      names: [name],
      type,
      fallback: this.format === 'protobuf' && type !== 'time' ? zero : fallback,
    };
  }

  #value({ type }: Field): Value {
    const dice = this.#dice;
    if (type === 'text') return dice.pick(['north', 'Zürich', "it's", '東京', '007']);
    if (type === 'time')
      return dice.pick([
        '2026-03-01T09:30:00.123456',
        '1969-12-31T23:59:59.999999',
        '2040-02-29T00:00:00.000001',
      ]);
    // As bytes, the last two are the characters "7" and "12".
    if (type === 'decimal') return dice.pick(['12.50', '-3.07', '0.55', '125.94']);
    return String(type === 'long' && dice.oneIn(2) ? 3e9 + dice.below(3) : dice.below(4));
  }
}

export function refOf({ id, tenant }: Pick<Write, 'id' | 'tenant'>): string {
  return `row ${id} of ${tenant ?? 'home'}`;
}

export function microsOf(time: string): number {
  return 1000 * Date.parse(`${time.slice(0, 19)}Z`) + Number(time.slice(20));
}

/** From what a reader shows for a field to the model's text. A time may be ISO text in UTC, or its microseconds. */
export function canonical({ type }: Field, shown: unknown): Value {
  if (shown === null || shown === undefined) return null;
  const text = String(shown);
  if (type !== 'time') return text;
  if (!/^-?\d+$/.test(text)) return text.replace(' ', 'T').replace(/(Z|\+00(:00)?)$/, '');
  const seconds = Math.floor(Number(text) / 1e6);
  const fraction = String(Number(text) - 1e6 * seconds).padStart(6, '0');
  return `${new Date(1000 * seconds).toISOString().slice(0, 19)}.${fraction}`;
}
