/** Fetches the committed records of some topics from the start of their ranges, without an end. */
import {
  type Client,
  isBrokerError,
  type RecordBlock,
  type TopicDescription,
} from '@odradek/client';
import { some } from '@odradek/world/text';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import type { Table } from '../../scan/table.ts';

export type Source = Pick<Table, 'topic' | 'extent'>;

interface Place {
  readonly topic: string;
  readonly partition: number;
  /** At the start of the subscription. */
  readonly end: number;
  /** The position at the last check, and how many checks in a row found no fetch. */
  checked: number | undefined;
  silentCount: number;
}

/** A partition may end with offsets that give no block, such as the marker of a transaction. */
const CATCH_UP_POLL_MS = 10;
/** Records end a poll at once. This is only for the checks. */
const IDLE_POLL_MS = 250;
const CHECK_MS = 1000;
/** A fetch that is older than this is overdue. */
const FRESH_MS = 5000;
/** Counted in checks, since no fetch is expected while the subscriber does not read. */
const SILENT_CHECKS_MAX = 60;
const BUFFER_BYTES_MAX = 16 * 1024 * 1024;

export class Feed implements AsyncDisposable {
  /** The term of the site, as of `start`. */
  term = 0;
  readonly #client: Client;
  readonly #sources: readonly Source[];
  readonly #consumer;
  readonly #topicIds = new Map<string, string>();
  readonly #places: Place[] = [];
  /** Those that have not been read up to their `end`. */
  #behind: Place[] = [];
  /** The topics are described beside the fetches, so that no record waits for it. */
  #check:
    | { readonly type: 'waiting'; readonly dueMs: number }
    | { readonly type: 'asking' }
    | { readonly type: 'answered'; readonly topics: readonly TopicDescription[] }
    | { readonly type: 'failed'; readonly error: unknown } = { type: 'waiting', dueMs: 0 };

  constructor(client: Client, sources: readonly Source[]) {
    this.#client = client;
    this.#sources = sources;
    this.#consumer = client.consumer({
      isolation: 'read_committed',
      autoOffsetReset: 'none',
      fetchBytesMax: BUFFER_BYTES_MAX / 2,
      bufferBytesMax: BUFFER_BYTES_MAX,
    });
  }

  /** Whether all records that the topics had at the start have been returned. */
  get hasReachedEnds(): boolean {
    return this.#behind.length === 0;
  }

  /** As of `start`. */
  idOf(topic: string): string {
    return this.#topicIds.get(topic) ?? '';
  }

  /** By partition, the offset after the records that have been returned. */
  positionsOf(topic: string): number[] {
    return this.#places
      .filter((place) => place.topic === topic)
      .sort((a, b) => a.partition - b.partition)
      .map((place) => this.#consumer.position(place) ?? 0);
  }

  async start(): Promise<void> {
    // This also loads the leaders. Without them, the first fetch would come only after a back-off.
    for (const { name, id } of await this.#describe()) this.#topicIds.set(name, id);
    this.term = this.#client.admin().terms.latest ?? 0;
    await this.#add(
      this.#sources.flatMap(({ topic, extent }) =>
        extent.ranges.map((range) => ({ topic, ...range })),
      ),
    );
    this.#behind = [...this.#places];
  }

  /** Returns soon, also without records. */
  async poll(): Promise<readonly RecordBlock[]> {
    await this.#checkTopics();
    const consumer = this.#consumer;
    const timeoutMs = this.hasReachedEnds ? IDLE_POLL_MS : CATCH_UP_POLL_MS;
    const blocks = await consumer.poll({ timeoutMs }).catch(async (error: unknown) => {
      // A deleted topic shows as one of several errors.
      this.#checkIds(await this.#describe());
      throw isBrokerError(error, 'OFFSET_OUT_OF_RANGE') ? await this.#overtaken() : error;
    });
    if (!this.hasReachedEnds)
      this.#behind = this.#behind.filter((place) => (consumer.position(place) ?? 0) < place.end);
    return blocks;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#consumer.close();
  }

  async #add(ranges: readonly { topic: string; partition: number; start: number; end: number }[]) {
    for (const { topic, partition, start, end } of ranges)
      this.#places.push({ topic, partition, end, checked: start, silentCount: 0 });
    await this.#consumer.assign(this.#places.map(({ topic, partition }) => ({ topic, partition })));
    for (const { topic, partition, start } of ranges)
      this.#consumer.seek({ topic, partition }, start);
  }

  async #checkTopics(): Promise<void> {
    const check = this.#check;
    if (check.type === 'failed') throw check.error;
    if (check.type === 'waiting' && performance.now() >= check.dueMs) {
      this.#check = { type: 'asking' };
      this.#describe().then(
        (topics) => (this.#check = { type: 'answered', topics }),
        (error: unknown) => (this.#check = { type: 'failed', error }),
      );
    }
    if (check.type !== 'answered') return;
    this.#check = { type: 'waiting', dueMs: performance.now() + CHECK_MS };
    this.#checkIds(check.topics);
    this.#checkFetches();
    const added = check.topics
      .flatMap(({ name, partitions }) =>
        partitions.map(({ partition }) => ({ topic: name, partition })),
      )
      .filter((place) => !this.#consumer.isAssigned(place));
    if (added.length > 0) await this.#add(added.map((place) => ({ ...place, start: 0, end: 0 })));
  }

  async #describe(): Promise<TopicDescription[]> {
    const describing = this.#sources.map(({ topic }) =>
      this.#client
        .admin()
        .describeTopics([topic])
        .catch((error: unknown) => {
          throw isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION') ? deleted(topic) : error;
        }),
    );
    return (await Promise.all(describing)).flat();
  }

  #checkIds(topics: readonly TopicDescription[]): void {
    for (const { name, id } of topics) if (id !== this.#topicIds.get(name)) throw deleted(name);
  }

  #checkFetches(): void {
    for (const place of this.#places) {
      const position = this.#consumer.position(place);
      const isSilent = position === place.checked && this.#consumer.lagAgeMs(place) > FRESH_MS;
      place.silentCount = isSilent ? place.silentCount + 1 : 0;
      place.checked = position;
    }
    const stalled = this.#places.filter(({ silentCount }) => silentCount > SILENT_CHECKS_MAX);
    if (stalled.length > 0)
      throw new SqlError(
        sqlStates.connectionFailure,
        `${namesOf(stalled)} could not be fetched for ${(SILENT_CHECKS_MAX * CHECK_MS) / 1000} seconds. odradek doctor shows whether a leader or the tier is unavailable.`,
      );
  }

  async #overtaken(): Promise<SqlError> {
    const places = this.#places.map(({ topic, partition }) => ({ topic, partition }));
    const starts = await this.#consumer.beginningOffsets(places);
    const lost = starts.filter((start) => start.offset > (this.#consumer.position(start) ?? 0));
    return new SqlError(
      sqlStates.recordsDeleted,
      `Records of ${namesOf(lost.length > 0 ? lost : places)} were deleted before the subscription had read them, usually by retention. Subscribe again, and read the changes faster or keep the records longer.`,
    );
  }
}

function namesOf(places: readonly { topic: string; partition: number }[]): string {
  return some(places.map(({ topic, partition }) => `${topic}-${partition}`));
}

function deleted(topic: string): SqlError {
  return new SqlError(
    sqlStates.unknownTable,
    `The subscription has ended, because the topic ${topic} was deleted.`,
  );
}
