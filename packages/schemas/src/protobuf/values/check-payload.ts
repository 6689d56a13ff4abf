/**
 * Checks an encoded message in one pass, without building it. Unknown fields are allowed, as
 * everywhere in Protobuf; a known field with the wrong wire type is not.
 */
import { type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf';
import { WireType } from '@bufbuild/protobuf/wire';
import { FeatureSet_FieldPresence } from '@bufbuild/protobuf/wkt';
import { checkUtf8 } from '../../model/bytes.ts';
import { ValueError } from '../../model/value-error.ts';
import { wireTypeOf } from './scalars.ts';

/** The limit of Google's parsers. */
const DEPTH_MAX = 100;

const wireTypes = Object.values(WireType).filter((each) => typeof each === 'number');

interface Layout {
  readonly fields: ReadonlyMap<number, FieldLayout>;
  readonly required: readonly DescField[];
}

interface FieldLayout {
  readonly name: string;
  readonly wireType: WireType;
  readonly isList?: boolean;
  readonly isUtf8?: boolean;
  readonly nested?: (() => Layout) | undefined;
}

/** Throws a `ValueError`. */
export function checkMessage(message: DescMessage, bytes: Uint8Array, start: number): void {
  new Scanner(bytes, start).message(layoutOf(message), bytes.length, 0);
}

const layouts = new WeakMap<DescMessage, Layout>();
const unknownLayout: Layout = { fields: new Map(), required: [] };

function layoutOf(message: DescMessage): Layout {
  const known = layouts.get(message);
  if (known !== undefined) return known;
  const layout = {
    fields: new Map(message.fields.map((field) => [field.number, fieldLayout(field)])),
    required: message.fields.filter(
      ({ presence }) => presence === FeatureSet_FieldPresence.LEGACY_REQUIRED,
    ),
  };
  layouts.set(message, layout);
  return layout;
}

function fieldLayout(field: DescField): FieldLayout {
  const { name, message, scalar = ScalarType.INT32, utf8Validation } = field;
  const ofScalar = (type: ScalarType): Omit<FieldLayout, 'name'> => ({
    wireType: wireTypeOf(type),
    isUtf8: utf8Validation && type === ScalarType.STRING,
  });
  const isGroup = 'delimitedEncoding' in field && field.delimitedEncoding;
  const value =
    message === undefined
      ? ofScalar(scalar)
      : {
          wireType: isGroup ? WireType.StartGroup : WireType.LengthDelimited,
          nested: () => layoutOf(message),
        };
  if (field.fieldKind !== 'map') return { ...value, name, isList: field.fieldKind === 'list' };
  const entry: Layout = {
    fields: new Map([
      [1, { ...ofScalar(field.mapKey), name: 'key' }],
      [2, { ...value, name: 'value' }],
    ]),
    required: [],
  };
  return { name, wireType: WireType.LengthDelimited, nested: () => entry };
}

class Scanner {
  readonly #bytes: Uint8Array;
  #position: number;

  constructor(bytes: Uint8Array, position: number) {
    this.#bytes = bytes;
    this.#position = position;
  }

  /** A group ends with a tag of its own number instead of at `end`. */
  message({ fields, required }: Layout, end: number, depth: number, group?: number): void {
    if (depth > DEPTH_MAX) throw new ValueError(`more than ${DEPTH_MAX} messages are nested`);
    const seen = required.length > 0 ? new Set<number>() : undefined;
    while (this.#position < end || group !== undefined) {
      const tag = this.#varint(end);
      const number = tag >>> 3;
      const wireType = wireTypes[tag & 7];
      if (wireType === undefined) throw new ValueError(`there is no wire type ${tag & 7}`);
      if (number === 0 || tag > 0xffff_ffff) throw new ValueError('a field number is invalid');
      if (wireType === WireType.EndGroup && number === group) break;
      const field = fields.get(number);
      seen?.add(number);
      try {
        if (field !== undefined && field.wireType !== wireType) this.#packed(field, wireType, end);
        else if (wireType === WireType.StartGroup)
          this.message(field?.nested?.() ?? unknownLayout, end, depth + 1, number);
        else if (wireType === WireType.LengthDelimited) this.#sized(field, end, depth);
        else this.#number(wireType, end);
      } catch (error) {
        throw ValueError.within(field?.name ?? `field ${number}`, error);
      }
    }
    for (const { number, name } of required) {
      if (!seen?.has(number)) throw new ValueError(`the required field ${name} is missing`);
    }
  }

  #sized(field: FieldLayout | undefined, outerEnd: number, depth: number): void {
    const end = this.#after(this.#varint(outerEnd), outerEnd);
    if (field?.nested !== undefined) this.message(field.nested(), end, depth + 1);
    else if (field?.isUtf8) checkUtf8(this.#bytes, this.#position, end);
    this.#position = end;
  }

  #packed(field: FieldLayout, found: WireType, outerEnd: number): void {
    if (!field.isList || found !== WireType.LengthDelimited || field.nested !== undefined) {
      throw new ValueError(
        `expected the wire type ${WireType[field.wireType]}, found ${WireType[found]}`,
      );
    }
    const end = this.#after(this.#varint(outerEnd), outerEnd);
    while (this.#position < end) this.#number(field.wireType, end);
  }

  #number(wireType: WireType, end: number): void {
    if (wireType === WireType.Varint) this.#varint(end);
    else if (wireType === WireType.Bit32) this.#position = this.#after(4, end);
    else if (wireType === WireType.Bit64) this.#position = this.#after(8, end);
    else throw new ValueError(`the wire type ${wireType} is invalid here`);
  }

  #after(size: number, end: number): number {
    if (size > end - this.#position) throw new ValueError('the record ends too early');
    return this.#position + size;
  }

  #varint(end: number): number {
    for (let value = 0, scale = 1; scale < 2 ** 64; scale *= 128) {
      const byte = this.#bytes[this.#position] ?? 0;
      this.#position = this.#after(1, end);
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
    throw new ValueError('a number has more than 64 bits');
  }
}
