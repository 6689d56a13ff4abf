/** Divides a stream into messages: each has its length in front, or a line end or NUL behind (RFC 6587). */
import { DataError } from '@odradek/connect';

/** Yields those of one chunk together. Throws `DataError` for a message above the limit. */
export async function* frames(
  stream: AsyncIterable<Buffer>,
  bytesMax: number,
): AsyncGenerator<readonly Buffer[]> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of stream) {
    rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    const messages: Buffer[] = [];
    for (;;) {
      const [count] = /^[1-9]\d* (?=<)/.exec(rest.toString('latin1', 0, 12)) ?? [];
      const end = count === undefined ? endOfMessage(rest) : count.length + Number(count);
      if (end === 0 || end > Math.min(rest.length, bytesMax)) break;
      messages.push(rest.subarray(count?.length, end));
      rest = rest.subarray(end);
    }
    yield messages;
    if (rest.length > bytesMax)
      throw new DataError(`a message is longer than max.message.bytes (${bytesMax})`);
  }
  if (rest.length > 0) yield [rest];
}

/** Zero if there is none yet. */
function endOfMessage(bytes: Buffer): number {
  const line = bytes.indexOf(0x0a) + 1;
  return (line === 0 ? bytes : bytes.subarray(0, line)).indexOf(0) + 1 || line;
}
