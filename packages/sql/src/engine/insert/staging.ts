/**
 * The file in which an engine hands the records of an `INSERT` to the service. None is sent before all
 * are made, so a value that does not fit leaves nothing in the topic, not even an aborted record.
 */
import { appendFile, open } from 'node:fs/promises';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';

export interface StagedRecord {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly partition: number | undefined;
  readonly timestamp: number | undefined;
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[];
}

const FILE = 'records';
const SIZE_BYTES = 4;

/** Resolves with the bytes that it has added. */
export async function stage(directory: string, records: readonly StagedRecord[]): Promise<number> {
  const body = serialize(records);
  const size = Buffer.alloc(SIZE_BYTES);
  size.writeUInt32BE(body.length);
  await appendFile(join(directory, FILE), Buffer.concat([size, body]));
  return SIZE_BYTES + body.length;
}

export async function* stagedIn(
  directory: string,
  byteCount: number,
): AsyncGenerator<StagedRecord[]> {
  await using file = await open(join(directory, FILE));
  let position = 0;
  const read = async (size: number): Promise<Buffer> => {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(size), 0, size, position);
    if (bytesRead < size) throw new Error('the file of an INSERT has been cut');
    position += size;
    return buffer;
  };
  while (position < byteCount)
    yield deserialize(await read((await read(SIZE_BYTES)).readUInt32BE())) as StagedRecord[];
}
