/** Follows one file name through appends, rotation and truncation. */
import {
  DataError,
  type Header,
  type Position,
  type SourceRecord,
  type SourceTask,
  schemas,
} from '@odradek/connect';
import { TextError } from '@odradek/world/text';
import { type FoundFile, isRotationOf, similarFiles } from './names.ts';
import type { SourceConfig } from './settings.ts';
import { type FileOffset, hasOffset, type Piece, readPieces } from './text-file.ts';

const LAST_LINE_WAIT_MS = 5000;
const beginning: FileOffset = { position: 0 };

export class Tail {
  readonly #task: SourceTask<SourceConfig>;
  readonly #partition: Position;
  readonly #headers: readonly Header[] | undefined;
  #offset: FileOffset;
  /** What the file looked like when it was last read. */
  #state = '';

  static async open(task: SourceTask<SourceConfig>, filename: string): Promise<Tail> {
    const stored = await task.offsetOf({ filename });
    return new Tail(task, filename, { ...stored, position: Number(stored?.['position'] ?? 0) });
  }

  private constructor(task: SourceTask<SourceConfig>, filename: string, offset: FileOffset) {
    const key = task.config['file.header'];
    this.#task = task;
    this.#partition = { filename };
    this.#headers = key === null ? undefined : [{ key, value: filename, schema: schemas.string }];
    this.#offset = offset;
  }

  /** Yields what was written since the last call. */
  async *poll(file: FoundFile): AsyncGenerator<readonly SourceRecord[]> {
    const { config, log } = this.#task;
    const { ino, size, mtimeMs } = file.stats;
    const waitMs =
      config['last.line.wait.ms'] ?? (config.format === 'text' ? -1 : LAST_LINE_WAIT_MS);
    const isFinished = waitMs >= 0 && Math.abs(Date.now() - mtimeMs) >= waitMs;
    const state = `${ino} ${size} ${mtimeMs} ${isFinished}`;
    if (state === this.#state) return;

    const rotated = await this.#rotatedFiles(file);
    if (rotated !== undefined) {
      // A program writes to the renamed file until it has opened the new one.
      const hasMovedOn = size > 0 || rotated.length === 0;
      for (const [index, old] of rotated.entries()) {
        if (index > 0) this.#offset = beginning;
        yield* this.#read(old, { isFinished: hasMovedOn || index < rotated.length - 1 });
      }
      if (!hasMovedOn) return;
      if (rotated.length === 0)
        log.warn('the file was truncated or replaced: reading it from the start', {
          file: file.path,
        });
      this.#offset = beginning;
    }
    yield* this.#read(file, { isFinished });
    this.#state = state;
  }

  /** Undefined if the offset is still in `file`; otherwise the file that has it, and newer ones. */
  async #rotatedFiles(file: FoundFile): Promise<readonly FoundFile[] | undefined> {
    const offset = this.#offset;
    const fits = await hasOffset(file, offset);
    if (fits && (offset.inode ?? file.stats.ino) === file.stats.ino) return undefined;
    const similar = offset.checksum === undefined ? [] : await similarFiles(file.path);
    const renamed = similar.filter(({ stats }) => stats.ino === offset.inode);
    // An editor saves under a new inode; `copytruncate` keeps the inode and copies the content.
    const candidates = fits
      ? renamed.filter(({ path }) => isRotationOf(file.path, path))
      : [...renamed, ...similar.toReversed()];
    for (const old of candidates) {
      if (!(await hasOffset(old, offset))) continue;
      return [
        old,
        ...similar.filter(
          ({ path, stats }) => stats.mtimeMs > old.stats.mtimeMs && isRotationOf(file.path, path),
        ),
      ];
    }
    return fits ? undefined : [];
  }

  async *#read(
    file: FoundFile,
    { isFinished }: { readonly isFinished: boolean },
  ): AsyncGenerator<readonly SourceRecord[]> {
    try {
      for await (const piece of readPieces(file, this.#offset, {
        config: this.#task.config,
        isFinished,
      })) {
        const records = this.#recordsOf(piece);
        const last = records.pop();
        this.#offset = piece.offset;
        if (last === undefined) this.#task.advance(this.#partition, piece.offset);
        else yield [...records, { ...last, sourceOffset: piece.offset }];
      }
    } catch (error) {
      throw error instanceof DataError || error instanceof TextError
        ? new DataError(`${file.path}: ${error.message}`)
        : error;
    }
  }

  #recordsOf({ text, format }: Piece): SourceRecord[] {
    const { config, properties, log } = this.#task;
    const records: SourceRecord[] = [];
    for (let start = 0, count = 1; start < text.length; count++) {
      const end = format.endOf(text, start) ?? text.length;
      try {
        const value = format.parse(text, start, end);
        if (value !== undefined) {
          records.push({
            topic: config.topic,
            value,
            valueSchema: format.schema,
            headers: this.#headers,
            sourcePartition: this.#partition,
            sourceOffset: undefined,
          });
        }
      } catch (error) {
        if (!(error instanceof DataError)) throw error;
        const reason = `record ${count} after byte ${this.#offset.position}: ${error.message}`;
        if (properties['errors.tolerance']?.toLowerCase() !== 'all')
          throw new DataError(`${reason}. Correct it, or set errors.tolerance=all to skip it`);
        log.warn('skipped a line', { file: String(this.#partition['filename']), reason });
      }
      start = end;
    }
    return records;
  }
}
