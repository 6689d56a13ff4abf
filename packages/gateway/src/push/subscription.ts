/**
 * One SQL subscription for all viewers of one user. It keeps the present rows, so a viewer that comes later, or
 * again, begins with all of them, and then gets each change.
 */
import { eventText, HttpError } from '@odradek/rest';
import { type Cell, type Column, jsonTextOf, type Result, uniqueNames } from '@odradek/sql';
import type { Pooled } from '../access/pool.ts';
import type { Session } from '../access/session.ts';
import { codes } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { EventStream, EventStreams } from './event-stream.ts';

/** A viewer may be behind by the present rows, and by as many changes again. */
const BACKLOG_BYTES_MAX = 2 * limits.subscriptionBytes;

export class Subscription implements Pooled {
  /** Rejects if the statement is refused. */
  readonly ready: Promise<unknown>;
  readonly #session: Session;
  readonly #all: EventStreams;
  readonly #streams = new Set<EventStream>();
  readonly #stopping = new AbortController();
  /** How often each row is there, by its JSON. */
  readonly #rows = new Map<string, number>();
  #length = 0;
  #hasPresentRows = false;
  #rowsEvent: Buffer | undefined;
  #failure: HttpError | undefined;

  constructor(session: Session, statement: string, all: EventStreams) {
    const running = session.sql.run(statement, {
      signal: this.#stopping.signal,
      onWarning: (message) => this.#send(eventText('warning', JSON.stringify({ message }))),
    });
    this.#session = session;
    this.#all = all;
    this.ready = running;
    running.then((result) => this.#follow(result)).catch((error: unknown) => this.#end(error));
  }

  get state(): Pooled['state'] {
    if (this.#failure !== undefined) return 'ended';
    return this.#streams.size > 0 ? 'busy' : 'idle';
  }

  add(stream: EventStream): void {
    stream.attach({
      heartbeat: () => ':\n\n',
      drained: () => undefined,
      ended: () => this.#streams.delete(stream),
    });
    this.#streams.add(stream);
    if (this.#failure !== undefined) stream.end(this.#failure);
    else if (this.#hasPresentRows) stream.write(this.#presentRows());
  }

  async close(): Promise<void> {
    this.#end(new HttpError(codes.unavailable, 'The connection to the SQL service was closed.'));
  }

  async #follow({ columns, batches }: Result): Promise<void> {
    const jsonOf = rowWriter(columns.slice(1));
    for await (const batch of batches) {
      const changes = batch.map(([diff, ...cells]) => {
        const row = jsonOf(cells);
        this.#apply(row, diff === 1 ? 1 : -1);
        return `{"diff":${diff === 1 ? 1 : -1},"row":${row}}`;
      });
      if (this.#length > limits.subscriptionBytes) throw tooManyRows();
      if (this.#hasPresentRows) this.#send(eventText('changes', `[${changes.join(',')}]`));
      else if (batch.length === 0) {
        this.#hasPresentRows = true;
        this.#send(this.#presentRows());
      }
    }
    await this.close();
  }

  #apply(row: string, diff: number): void {
    const count = (this.#rows.get(row) ?? 0) + diff;
    if (count === 0) this.#rows.delete(row);
    else this.#rows.set(row, count);
    this.#length += diff * row.length;
    this.#rowsEvent = undefined;
  }

  #presentRows(): Buffer {
    const list = (): string =>
      [...this.#rows].flatMap(([row, count]) => Array<string>(count).fill(row)).join(',');
    return (this.#rowsEvent ??= Buffer.from(eventText('rows', `[${list()}]`)));
  }

  #send(event: string | Buffer): void {
    const bytes = typeof event === 'string' ? Buffer.from(event) : event;
    for (const stream of this.#streams) {
      if (stream.backlogBytes > BACKLOG_BYTES_MAX) this.#all.cutSlow(stream);
      else stream.write(bytes);
    }
  }

  #end(error: unknown): void {
    const failure = (this.#failure ??= this.#session.errorOf(error));
    this.#stopping.abort(failure);
    for (const stream of this.#streams) stream.end(failure);
  }
}

function rowWriter(columns: readonly Column[]): (cells: readonly Cell[]) => string {
  const names = uniqueNames(columns).map((name) => JSON.stringify(name));
  return (cells) => {
    const members = columns.map(
      ({ type }, index) => `${names[index]}:${jsonTextOf(cells[index] ?? null, type)}`,
    );
    return `{${members.join(',')}}`;
  };
}

function tooManyRows(): HttpError {
  return new HttpError(
    codes.tooLarge,
    `The result has grown beyond ${limits.subscriptionBytes} bytes, which is too much for a page. Narrow it with WHERE or LIMIT, or follow the topic with /events.`,
  );
}
