/** Reads the messages of a database's log. Reading beyond the end throws `RangeError`. */
export class ByteReader {
  readonly buffer: Buffer;
  at: number;

  constructor(buffer: Buffer, at = 0) {
    this.buffer = buffer;
    this.at = at;
  }

  get hasMore(): boolean {
    return this.at < this.buffer.length;
  }

  /** Returns where the skipped bytes begin. */
  skip(size: number): number {
    if (this.at + size > this.buffer.length)
      throw new RangeError("a message of the database's log is cut off");
    this.at += size;
    return this.at - size;
  }

  byte(): number {
    return this.buffer.readUInt8(this.skip(1));
  }

  /** Unsigned, and exact up to 2^53. */
  bigEndian(size: number): number {
    let value = 0;
    for (let index = 0; index < size; index++) value = value * 256 + this.byte();
    return value;
  }

  littleEndian(size: number): number {
    let value = 0;
    for (let index = 0; index < size; index++) value += this.byte() * 256 ** index;
    return value;
  }

  bytes(size: number): Buffer {
    return this.buffer.subarray(this.skip(size), this.at);
  }

  text(size = this.buffer.length - this.at): string {
    return this.buffer.toString('utf8', this.skip(size), this.at);
  }

  /** Text that ends with a zero byte. */
  terminated(): string {
    const text = this.text(Math.max(0, this.buffer.indexOf(0, this.at) - this.at));
    this.skip(1);
    return text;
  }
}
