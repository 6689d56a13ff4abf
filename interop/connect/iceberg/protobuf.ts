/** Protobuf. Its versions add a field, rename one, widen one and remove one. */
import { type Cell, doubleCell, rowOf } from './cells.ts';
import type { Dice } from './dice.ts';
import { bytesOf, type Format, varint, zigzag } from './format.ts';

/** The name of its column, its bytes and its value. */
type Field = readonly [string, Buffer, Cell];

const wireTypes = { varint: 0, double: 1, sized: 2 };

export const protobuf: Format = {
  value(dice, version) {
    const fields = fieldsOf(dice, version);
    return {
      schema: { schemaType: 'PROTOBUF', schema: schemaOf(version) },
      // The zero names the first message of the file.
      bytes: Buffer.concat([Buffer.of(0), ...fields.map(([, bytes]) => bytes)]),
      row: rowOf(fields.map(([name, , cell]) => [name, cell])),
    };
  },
};

function schemaOf(version: number): string {
  return `syntax = "proto3";
import "google/protobuf/timestamp.proto";
message Row {
  sint64 id = 1;
  optional string region = 2;
  google.protobuf.Timestamp at = 3;
  optional ${version < 3 ? 'int32' : 'int64'} count = 4;
  uint64 large = 5;
  double ratio = 6;
  string ${version < 2 ? 'note' : 'remark'} = 7;
  repeated Line lines = 8;
  map<int32, bytes> lookup = 9;
  ${version >= 1 ? 'optional bool added = 10;' : ''}
  ${version < 3 ? 'optional uint32 removed = 11;' : ''}
  message Line { string sku = 1; }
}`;
}

function fieldsOf(dice: Dice, version: number): Field[] {
  const maybe = (field: Field): Field[] => (dice.isNull() ? [] : [field]);
  const [id, micros, ratio] = [dice.integer(2n ** 63n), dice.micros(), dice.double()];
  const fraction = ((micros % 1_000_000n) + 1_000_000n) % 1_000_000n;
  const time = sized(3, integer(1, (micros - fraction) / 1_000_000n), integer(2, 1000n * fraction));
  const count = dice.pick([-101n, -1n, 0n, 100n, ...(version < 3 ? [] : [2n ** 40n])]);
  const large = BigInt.asUintN(64, dice.integer(2n ** 63n));
  const [region, remark] = [dice.word(), dice.text()];
  const skus = dice.some(() => dice.text());
  const entries = dice.some((key) => [BigInt(key), dice.bytes(dice.below(4))] as const);
  return [
    ['id', tagged(1, 'varint', zigzag(id)), `i${id}`],
    ...maybe(['region', sized(2, Buffer.from(region)), `s${region}`]),
    ...maybe(['at', time, `z${micros}`]),
    ...maybe(['count', integer(4, count), `i${count}`]),
    ['large', integer(5, large), `d${large}`],
    ['ratio', tagged(6, 'double', bytesOf(Float64Array.of(ratio))), doubleCell(ratio)],
    ['remark', sized(7, Buffer.from(remark)), `s${remark}`],
    [
      'lines',
      Buffer.concat(skus.map((sku) => sized(8, sized(1, Buffer.from(sku))))),
      skus.map((sku) => ({ sku: `s${sku}` })),
    ],
    [
      'lookup',
      Buffer.concat(entries.map(([key, bytes]) => sized(9, integer(1, key), sized(2, bytes)))),
      entries.map(([key, bytes]) => [`i${key}`, `b${bytes.toString('hex')}`]),
    ],
    ...(version >= 1 ? maybe(['added', integer(10, 1n), true]) : []),
    ...(version < 3 ? maybe(['removed', integer(11, 2n ** 32n - 1n), 'i4294967295']) : []),
  ];
}

function tagged(number: number, type: keyof typeof wireTypes, ...parts: Buffer[]): Buffer {
  return Buffer.concat([varint(BigInt(8 * number + wireTypes[type])), ...parts]);
}

function integer(number: number, value: bigint): Buffer {
  return tagged(number, 'varint', varint(value));
}

function sized(number: number, ...parts: Buffer[]): Buffer {
  const bytes = Buffer.concat(parts);
  return tagged(number, 'sized', varint(BigInt(bytes.length)), bytes);
}
