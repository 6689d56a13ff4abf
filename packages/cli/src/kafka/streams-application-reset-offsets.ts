/**
 * Resets the offsets of a streams application: input topics as the options say, intermediate topics
 * to the end. Missing topics are reported and skipped.
 */
import { type Admin, SpecialTime, type TopicPartition } from '@odradek/client';
import { offsetsAt, type PlannedOffset, partitionsOf } from '@odradek/operations/offsets';
import { parseDuration } from '@odradek/world/text';
import { readSettings } from '../connecting/client.ts';
import { parseTime } from '../groups/times.ts';
import type { Context } from '../process/context.ts';
import { textOf } from './json-file.ts';
import { unparsedTime } from './offset-resets.ts';
import { type ResetOptions, topicsIn } from './streams-application-reset-options.ts';
import { numberOption, ToolFailure } from './tool.ts';

/** Returns the exit status. */
export async function resetOffsets(
  admin: Admin,
  known: readonly string[],
  given: ResetOptions,
  context: Context,
): Promise<number> {
  const input = topicsIn(given['input-topics']);
  const intermediate = topicsIn(given['intermediate-topics']);
  if (given['intermediate-topics'] !== undefined) {
    context.print(
      'WARN: `--intermediate-topics` is deprecated and will be removed in a future release',
    );
  }
  if (input.length + intermediate.length === 0) {
    context.print('No input or intermediate topics specified. Skipping seek.');
    return 0;
  }
  if (input.length > 0) context.print(`Reset-offsets for input topics [${input.join(', ')}]`);
  if (intermediate.length > 0) {
    context.print(`Seek-to-end for intermediate topics [${intermediate.join(', ')}]`);
  }
  const missing = [
    ...missingText('input', 'Topic: ', input, known),
    ...missingText('intermediate', 'Topic:', intermediate, known),
  ];
  if (missing.length > 0) context.print(missing.join('\n'));
  const status = missing.length > 0 ? 1 : 0;

  const application = given['application-id'] ?? '';
  const existing = [...new Set([...input, ...intermediate])].filter((topic) =>
    known.includes(topic),
  );
  const partitions = await partitionsOf(admin, existing);
  const ofInput = partitions.filter(({ topic }) => input.includes(topic));
  const ofOthers = partitions.filter(({ topic }) => !input.includes(topic));
  if (partitions.length === 0) return status;
  const positions: PlannedOffset[] = [];
  if (ofInput.length > 0) {
    context.print(
      `Following input topics offsets will be reset to (for consumer group ${application})`,
    );
    const reset = await inputPositions(admin, ofInput, given, context);
    for (const { topic, partition, offset } of reset) {
      context.print(`Topic: ${topic} Partition: ${partition} Offset: ${offset}`);
    }
    positions.push(...reset);
  }
  if (ofOthers.length > 0) {
    context.print(
      'Following intermediate topics offsets will be reset to end (for consumer group ' +
        `${application})`,
    );
    for (const { topic } of ofOthers) context.print(`Topic: ${topic}`);
    positions.push(...(await offsetsAt(admin, ofOthers, SpecialTime.latest)));
  }
  if (given['dry-run'] !== true) await admin.alterGroupOffsets(application, positions);
  context.print('Done.');
  return status;
}

function missingText(
  kind: string,
  title: string,
  topics: readonly string[],
  known: readonly string[],
): readonly string[] {
  const missing = topics.filter((topic) => !known.includes(topic));
  if (missing.length === 0) return [];
  const head = `Following ${kind} topics are not found, skipping them`;
  return [head, ...missing.map((topic) => `${title}${topic}`)];
}

async function inputPositions(
  admin: Admin,
  partitions: readonly TopicPartition[],
  given: ResetOptions,
  context: Context,
): Promise<readonly PlannedOffset[]> {
  const { 'to-offset': to, 'shift-by': by, 'from-file': file } = given;
  if (to !== undefined) {
    const offset = numberOption('to-offset', to);
    const wished = partitions.map((each) => ({ ...each, offset }));
    return withinLog(admin, wished, context);
  }
  if (given['to-latest'] === true) return offsetsAt(admin, partitions, SpecialTime.latest);
  if (by !== undefined) {
    const shift = numberOption('shift-by', by);
    const now = await currentPositions(admin, partitions, given);
    const wished = now.map((each) => ({ ...each, offset: each.offset + shift }));
    return withinLog(admin, wished, context);
  }
  const time = timeOf(given, context);
  if (time !== undefined) return atTime(admin, partitions, time, context);
  if (file !== undefined) {
    return withinLog(admin, planned(partitions, planIn(file, context), context), context);
  }
  return offsetsAt(admin, partitions, SpecialTime.earliest);
}

/** Undefined without such an option. */
function timeOf(given: ResetOptions, context: Context): number | undefined {
  const { 'to-datetime': date, 'by-duration': span } = given;
  if (date !== undefined) {
    const time = parseTime(date);
    if (time !== undefined) return time;
    throw notReset(unparsedTime(date), context);
  }
  if (span === undefined) return undefined;
  const spanMs = parseDuration(span);
  if (spanMs !== undefined) return Date.now() - spanMs;
  throw new ToolFailure(
    'java.time.format.DateTimeParseException: Text cannot be parsed to a Duration',
  );
}

async function atTime(
  admin: Admin,
  partitions: readonly TopicPartition[],
  time: number,
  context: Context,
): Promise<readonly PlannedOffset[]> {
  const found = await offsetsAt(admin, partitions, time);
  const ends = await offsetsAt(admin, partitions, SpecialTime.latest);
  return found.map((position, place) => {
    if (position.offset >= 0) return position;
    context.print(
      `Partition ${position.partition} from topic ${position.topic} is empty, without a ` +
        'committed record. Falling back to latest known offset.',
    );
    return ends[place] ?? position;
  });
}

/** The group's committed offsets. Partitions without one start as the group's config says. */
async function currentPositions(
  admin: Admin,
  partitions: readonly TopicPartition[],
  given: ResetOptions,
): Promise<readonly PlannedOffset[]> {
  const committed = await admin.listGroupOffsets(given['application-id'] ?? '', partitions);
  const reset = readSettings(given['command-config']).get('auto.offset.reset');
  const start = reset === 'earliest' ? SpecialTime.earliest : SpecialTime.latest;
  const starts = await offsetsAt(admin, partitions, start);
  return starts.map((position) => {
    const own = committed.find(
      ({ topic, partition }) => topic === position.topic && partition === position.partition,
    );
    return own === undefined || own.offset < 0 ? position : { ...position, offset: own.offset };
  });
}

function planIn(file: string, context: Context): string {
  try {
    return textOf(file);
  } catch (error) {
    if (!(error instanceof ToolFailure)) throw error;
    throw notReset(`java.io.IOException: ${error.message}`, context);
  }
}

/** Kafka's tool prints this error in two lines. */
function notReset(why: string, context: Context): ToolFailure {
  context.printError('ERROR: Resetting offsets failed.');
  return new ToolFailure(why);
}

/** Lines of `TOPIC,PARTITION,OFFSET`, for exactly these partitions. */
function planned(
  partitions: readonly TopicPartition[],
  text: string,
  context: Context,
): readonly PlannedOffset[] {
  if (text === '') {
    const why = 'Error parsing reset plan CSV file. It is empty,';
    throw notReset(`java.text.ParseException: ${why}`, context);
  }
  const plan = new Map<string, number>();
  for (const line of text.replace(/\n+$/, '').split('\n')) {
    const [topic, partition = '', offset = '', ...rest] = line.trimEnd().split(',');
    if (rest.length > 0 || !/^\d+$/.test(partition) || !/^-?\d+$/.test(offset)) {
      const why = 'Reset plan CSV file is not following the format `TOPIC,PARTITION,OFFSET`.';
      throw notReset(`java.text.ParseException: ${why}`, context);
    }
    plan.set(`${topic}-${Number(partition)}`, Number(offset));
  }
  const positions = partitions.map((each) => {
    const name = `${each.topic}-${each.partition}`;
    const offset = plan.get(name);
    if (offset === undefined) throw new ToolFailure(`the reset plan has no offset for ${name}`);
    plan.delete(name);
    return { ...each, offset };
  });
  const [stranger] = plan.keys();
  if (stranger === undefined) return positions;
  throw new ToolFailure(`the reset plan contains ${stranger}, which is not in an input topic`);
}

/** Offsets outside of the log are adjusted. Kafka's tool also reports those at the very ends. */
async function withinLog(
  admin: Admin,
  wished: readonly PlannedOffset[],
  context: Context,
): Promise<readonly PlannedOffset[]> {
  const starts = await offsetsAt(admin, wished, SpecialTime.earliest);
  const ends = await offsetsAt(admin, wished, SpecialTime.latest);
  return wished.map((position, place) => {
    const { offset } = position;
    const start = starts[place]?.offset ?? 0;
    const end = ends[place]?.offset ?? 0;
    if (offset > start && offset < end) return position;
    const [side, nearest] =
      offset < end ? ['lower than earliest', start] : ['higher than latest', end];
    context.print(`New offset (${offset}) is ${side} offset. Value will be set to ${nearest}`);
    return { ...position, offset: nearest };
  });
}
