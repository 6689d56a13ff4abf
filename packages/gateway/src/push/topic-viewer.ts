/** Pushes records to one stream. Each event has the cursor after it as its id, with which a browser reconnects. */
import { eventText } from '@odradek/rest';
import { httpErrorOf } from '../base/errors.ts';
import { type Cursor, cursorText } from '../feeds/cursor.ts';
import type { Begun, Reading, Step } from '../feeds/reading.ts';
import type { EventStream, Viewer } from './event-stream.ts';

/** Viewers at the same place and with the same filter share it, so its bytes are made once. */
interface WrittenStep extends Step {
  readonly bytes: Buffer | undefined;
  /** The filter and the cursor after the step, as text. */
  readonly place: string;
}

/** So much is all that a slow viewer keeps waiting. */
const stepLimits = { count: 500, length: 64 * 1024 };

export class TopicViewer implements Viewer {
  readonly #stream: EventStream;
  readonly #reading: Reading;
  readonly #filter: string;
  #cursor: Cursor;
  #place: string;
  /** Only one that is `current` follows the news. The others go on by themselves. */
  #state: 'current' | 'catching up' | 'draining' | 'ended' = 'current';

  constructor(stream: EventStream, { reading, keys, cursor, gaps }: Begun) {
    this.#stream = stream;
    this.#reading = reading;
    this.#filter = JSON.stringify(keys ?? null);
    this.#cursor = cursor;
    this.#place = this.#filter + cursorText(cursor);
    stream.attach(this);
    stream.write(gaps.map(({ json }) => eventText('gap', json)).join('') + this.heartbeat());
    for (const { listeners } of reading.feeds) listeners.add(this.#onNews);
    this.#advance();
  }

  heartbeat(): string {
    return eventText('position', '{}', cursorText(this.#cursor));
  }

  drained(): void {
    if (this.#state === 'draining') this.#advance();
  }

  ended(): void {
    this.#state = 'ended';
    for (const { listeners } of this.#reading.feeds) listeners.delete(this.#onNews);
  }

  readonly #onNews = (shared: Map<string, unknown>): void => {
    if (this.#state === 'current') this.#advance(shared as Map<string, WrittenStep>);
  };

  #advance(shared?: Map<string, WrittenStep>): void {
    if (this.#state === 'ended') return;
    const failure = this.#reading.failure;
    if (failure !== undefined) return this.#stream.end(failure);
    const step = shared?.get(this.#place) ?? this.#step();
    shared?.set(this.#place, step);
    const { bytes, next } = step;
    this.#cursor = step.cursor;
    this.#place = step.place;
    if (bytes !== undefined && !this.#stream.write(bytes)) this.#state = 'draining';
    else if (next === 'wait') this.#state = 'current';
    else this.#catchUp(next);
  }

  #catchUp(next: Exclude<Step['next'], 'wait'>): void {
    this.#state = 'catching up';
    if (next === 'more') setImmediate(() => this.#advance());
    else
      next.load().then(
        () => this.#advance(),
        (error: unknown) => this.#stream.end(httpErrorOf(error)),
      );
  }

  #step(): WrittenStep {
    let text = '';
    const step = this.#reading.step(this.#cursor, stepLimits, ({ type, json }, after) => {
      text += eventText(type === 'gap' ? type : undefined, json, cursorText(after));
    });
    const bytes = text === '' ? undefined : Buffer.from(text);
    return { ...step, bytes, place: this.#filter + cursorText(step.cursor) };
  }
}
