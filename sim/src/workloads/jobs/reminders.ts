/** Delayed records and schedules as any producer sends them, and the check that each has arrived once. */
import { type Client, ClientError, type Producer } from '@odradek/client/any-world';
import { delayHeaders, stagingTopicOf } from '@odradek/wire/delays';
import { Violation } from '../../checkers/violation.ts';

export const REMINDERS = 'reminders';

/** `unknown` while its producer has no answer, or its cancellation may have come too late. */
type Fate = 'arrives' | 'cancelled' | 'unknown';

export interface Schedule {
  readonly cron: string;
  readonly zone?: string;
  /** Whether it fires in this second. */
  firesAt(timeMs: number): boolean;
}

const topic = stagingTopicOf(REMINDERS);

export class Reminders {
  readonly #nowMs: () => number;
  readonly #sent: { dueMs: number; fate: Fate }[] = [];
  /** From when on each is known to be set. */
  readonly #schedules = new Map<Schedule, number>();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** With an id, it is sent twice. */
  async send(
    producer: Producer,
    delayMs: number,
    how: 'plainly' | 'with an id' | 'cancelled',
  ): Promise<void> {
    const key = String(this.#sent.length);
    const sent = { dueMs: this.#nowMs() + delayMs, fate: 'unknown' as Fate };
    this.#sent.push(sent);
    const headers = {
      [delayHeaders.at]: String(sent.dueMs),
      ...(how === 'with an id' && { [delayHeaders.id]: key }),
    };
    for (let count = how === 'with an id' ? 2 : 1; count > 0; count--)
      await producer.send({ topic, key, value: key, headers });
    if (how !== 'cancelled') return void (sent.fate = 'arrives');
    await producer.send({ topic, key, headers: { [delayHeaders.cancel]: '' } });
    // The forwarder may have to start again before it reads the cancellation, but goes by the times of the log.
    if (this.#nowMs() < sent.dueMs - 1000) sent.fate = 'cancelled';
  }

  async schedule(producer: Producer, schedule: Schedule): Promise<void> {
    const { cron, zone = 'UTC' } = schedule;
    await producer.send({
      topic,
      key: cron,
      headers: { [delayHeaders.cron]: cron, [delayHeaders.zone]: zone },
    });
    if (!this.#schedules.has(schedule)) this.#schedules.set(schedule, this.#nowMs());
  }

  /** Throws a `ClientError` while records that were due until `untilMs` may still arrive. */
  async check(client: Client, untilMs: number): Promise<void> {
    const records = await Array.fromAsync(
      client.replay({ topics: [REMINDERS] }),
      ({ key, timestamp, headers }) => ({
        key: String(key),
        timestamp,
        dueMs: Number(
          Buffer.from(
            headers.find((each) => each.key === delayHeaders.due)?.value ?? [],
          ).toString(),
        ),
      }),
    );
    const early = records.find(({ timestamp, dueMs }) => timestamp < dueMs);
    if (early !== undefined)
      throw new Violation('no delayed record comes early', JSON.stringify(early));
    const byKey = Map.groupBy(records, ({ key }) => key);
    for (const [index, { dueMs, fate }] of this.#sent.entries()) {
      const count = byKey.get(String(index))?.length ?? 0;
      if (count > (fate === 'cancelled' ? 0 : 1))
        throw new Violation(
          'a delayed record comes once, or is cancelled',
          `${index} came ${count} times`,
        );
      if (count === 0 && fate === 'arrives' && dueMs <= untilMs)
        throw new ClientError(`the delayed record ${index} is missing`);
    }
    for (const [schedule, fromMs] of this.#schedules)
      checkTimes(
        schedule,
        (byKey.get(schedule.cron) ?? []).map(({ dueMs }) => dueMs),
        fromMs,
        untilMs,
      );
  }
}

function checkTimes(
  schedule: Schedule,
  fired: readonly number[],
  fromMs: number,
  untilMs: number,
): void {
  const wrong = fired.find(
    (time, index) =>
      time % 1000 !== 0 || !schedule.firesAt(time) || time <= (fired[index - 1] ?? 0),
  );
  if (wrong !== undefined)
    throw new Violation(
      'a schedule fires once for each of its times',
      `${schedule.cron} at ${wrong}`,
    );
  for (
    let time = Math.min(fired[0] ?? Infinity, Math.ceil(fromMs / 1000 + 1) * 1000);
    time <= untilMs;
    time += 1000
  )
    if (schedule.firesAt(time) && !fired.includes(time))
      throw new ClientError(`${schedule.cron} has not fired at ${time}`);
}
