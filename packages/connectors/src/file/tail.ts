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
import type { FoundFile } from './names.ts';
import { type FileOffset, OpenFile } from './open-file.ts';
import { openBacklog } from './rotation.ts';
import type { SourceConfig } from './settings.ts';
import { FileChanged, type Piece, readPieces } from './text-file.ts';

const LAST_LINE_WAIT_MS = 5000;
const beginning: FileOffset = { position: 0 };

type Batches = AsyncGenerator<readonly SourceRecord[]>;

export class Tail {
  readonly #task: SourceTask<SourceConfig>;
  readonly #path: string;
  readonly #partition: Position;
  readonly #headers: readonly Header[] | undefined;
  /** It stays in a rotated file until a record of the next one is read. */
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
    this.#path = filename;
    this.#partition = { filename };
    this.#headers = key === null ? undefined : [{ key, value: filename, schema: schemas.string }];
    this.#offset = offset;
  }

  /** Yields what was written since the last call. */
  async *poll(found: FoundFile): Batches {
    if (this.#stateOf(found) === this.#state) return;
    await using stack = new AsyncDisposableStack();
    const live = stack.use(await OpenFile.open(found.path));
    if (live === undefined) return;
    // Before it is read, since that may take longer than `last.line.wait.ms`.
    const [state, isFinished] = [this.#stateOf(live), this.#isFinished(live)];
    if (this.#offset.position === 0 && this.#offset.inode === undefined) this.#startAt(live);
    const { files = [], hasOffset } = (await openBacklog(live, this.#offset, stack)) ?? {};
    if (hasOffset === false) this.#startAgain(files);
    try {
      for (const [index, file] of files.entries()) {
        // A program writes to the renamed file until it has opened the new one.
        const hasMovedOn = live.stats.size > 0 || files[index + 1] !== live;
        yield* this.#read(file, index === 0 ? this.#offset : beginning, {
          isFinished: file === live ? isFinished : hasMovedOn,
        });
        if (file === live && (index === 0 || live.stats.size > 0)) this.#state = state;
      }
    } catch (error) {
      // The next poll looks for a copy.
      if (!(error instanceof FileChanged)) throw error;
    }
  }

  #stateOf(file: FoundFile): string {
    const { ino, size, mtimeMs } = file.stats;
    return `${ino} ${size} ${mtimeMs} ${this.#isFinished(file)}`;
  }

  #isFinished({ stats }: FoundFile): boolean {
    const { config } = this.#task;
    const waitMs =
      config['last.line.wait.ms'] ?? (config.format === 'text' ? -1 : LAST_LINE_WAIT_MS);
    return waitMs >= 0 && Math.abs(Date.now() - stats.mtimeMs) >= waitMs;
  }

  /** So that the file is found again if it is rotated before its first record. */
  #startAt(file: OpenFile): void {
    this.#offset = file.offsetAt(0, Buffer.alloc(0));
    this.#task.advance(this.#partition, this.#offset);
  }

  #startAgain([oldest]: readonly OpenFile[]): void {
    if (oldest === undefined) return;
    const message =
      oldest.path === this.#path
        ? 'the file was truncated or replaced: reading it from the start'
        : 'a rotated file was deleted or compressed, and lines of it may be missing';
    this.#task.log.warn(message, { file: this.#path, goingOnWith: oldest.path });
    this.#startAt(oldest);
  }

  async *#read(file: OpenFile, from: FileOffset, how: { readonly isFinished: boolean }): Batches {
    const task = this.#task;
    const pieces = readPieces(file, from, {
      ...how,
      config: task.config,
      onLongLine: (error) => this.#skipLine(file, error.message),
      onLineGrown: (position) =>
        task.log.warn(
          'a last line was read before it was complete, and comes again in full; raise last.line.wait.ms',
          { file: file.path, position },
        ),
    });
    let { position } = from;
    try {
      for await (const piece of pieces) {
        const records = this.#recordsOf(file, piece, position);
        const last = records.pop();
        this.#offset = piece.offset;
        ({ position } = piece.offset);
        if (last === undefined) task.advance(this.#partition, piece.offset);
        else yield [...records, { ...last, sourceOffset: piece.offset }];
      }
      task.setProblem(this.#path, undefined);
    } catch (error) {
      if (error instanceof LineRefused) throw error.cause;
      if (!(error instanceof DataError || error instanceof TextError)) throw error;
      task.reject(this.#partition, new DataError(`${file.path}: ${error.message}`));
      task.setProblem(this.#path, `the rest of ${file.path} is not read: ${error.message}`);
    }
  }

  #recordsOf(file: OpenFile, { text, format }: Piece, position: number): SourceRecord[] {
    const { config } = this.#task;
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
        this.#skipLine(file, `record ${count} after byte ${position}: ${error.message}`);
      }
      start = end;
    }
    return records;
  }

  #skipLine({ path }: OpenFile, reason: string): void {
    try {
      this.#task.reject(this.#partition, new DataError(`${path}: ${reason}`));
    } catch (cause) {
      throw new LineRefused(reason, { cause });
    }
    this.#task.log.warn('skipped a line', { file: path, reason });
  }
}

/** Carries the task's failure past the handler for whole files, which would reject it again. */
class LineRefused extends Error {}
