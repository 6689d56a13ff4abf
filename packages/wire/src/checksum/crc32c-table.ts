/**
 * CRC-32C in JavaScript, for where the native library is missing. Takes eight bytes at a time
 * ("slicing by 8").
 */

const POLYNOMIAL = 0x82f63b78;
const SLICES = 8;

let made: Int32Array | undefined;

export function crc32cByTable(bytes: Uint8Array, previous = 0): number {
  const table = (made ??= makeTable());
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let crc = ~previous;
  let at = 0;
  for (; at + SLICES <= bytes.length; at += SLICES) {
    const first = crc ^ view.getInt32(at, true);
    crc = ofWord(table, 4 * 256, first) ^ ofWord(table, 0, view.getInt32(at + 4, true));
  }
  for (; at < bytes.length; at++) {
    crc = (table[(crc ^ view.getUint8(at)) & 0xff] as number) ^ (crc >>> 8);
  }
  return ~crc >>> 0;
}

/** What four bytes add, with the four slices from `start`. */
function ofWord(table: Int32Array, start: number, word: number): number {
  return (
    (table[start + 768 + (word & 0xff)] as number) ^
    (table[start + 512 + ((word >>> 8) & 0xff)] as number) ^
    (table[start + 256 + ((word >>> 16) & 0xff)] as number) ^
    (table[start + (word >>> 24)] as number)
  );
}

/** Slice N has the remainder of each byte that N zero bytes follow. */
function makeTable(): Int32Array {
  const table = new Int32Array(SLICES * 256);
  for (let at = 0; at < table.length; at++) {
    let crc = at < 256 ? at : (table[at - 256] as number);
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (POLYNOMIAL & -(crc & 1));
    table[at] = crc;
  }
  return table;
}
