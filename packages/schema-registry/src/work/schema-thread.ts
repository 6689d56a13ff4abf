/** A thread for the work on schemas and payloads that would hold a broker's event loop too long. */
import { constants, getPriority, setPriority } from 'node:os';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { loadFormat, type ParsedSchema, SchemaError } from '@odradek/schemas';
import { LRUCache } from 'lru-cache';
import type { FromThread, Outcome, PayloadFault, Payloads, ToThread } from './messages.ts';
import { FAULTS_MAX, runTask, type Source, sizeOf } from './tasks.ts';

const CACHED_MAX = 500;
/** In characters of text. */
const CACHED_SIZE_MAX = 16_000_000;
/** Batches take turns, so that a slow one does not keep those of other topics waiting. */
const TURN_MS = 5;

const cache = new LRUCache<number, ParsedSchema>({ max: CACHED_MAX, maxSize: CACHED_SIZE_MAX });

// Linux sets the priority of this thread, other systems that of the whole process.
if (workerData === 'background' && process.platform === 'linux')
  setPriority(Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));

parentPort?.on('message', (request: ToThread) => void answer(request));

async function answer(request: ToThread): Promise<void> {
  const outcome = await perform(request).catch((error: Error): Outcome => {
    return {
      type: error instanceof SchemaError ? 'invalid schema' : 'failed',
      message: error.message,
    };
  });
  parentPort?.postMessage({ id: request.id, outcome } satisfies FromThread);
}

async function perform({ job, schemas }: ToThread): Promise<Outcome> {
  const found = await Promise.all(
    schemas.map(async (each) => (typeof each === 'number' ? cache.get(each) : parse(each))),
  );
  const [first, ...others] = found;
  if (first === undefined || others.includes(undefined)) return { type: 'unknown key' };
  const result =
    job.type === 'task'
      ? runTask(job.name, others[0] ? [first, others[0]] : [first], job.argument)
      : await checkPayloads(first, job);
  return { type: 'done', result };
}

async function parse({ key, type, text, references, isNew }: Source): Promise<ParsedSchema> {
  const format = await loadFormat(type);
  const parsed = cache.get(key) ?? format.parse(text, { references, isNew });
  cache.set(key, parsed, { size: 1 + sizeOf({ text, references }) });
  return parsed;
}

async function checkPayloads(
  schema: ParsedSchema,
  { bytes, ranges }: Payloads,
): Promise<PayloadFault[]> {
  const faults: PayloadFault[] = [];
  let dueMs = performance.now() + TURN_MS;
  for (let at = 0; at < ranges.length && faults.length < FAULTS_MAX; at += 4) {
    let payload = bytes.subarray(ranges[at + 2], ranges[at + 3]);
    if (ranges[at] !== ranges[at + 1])
      payload = Buffer.concat([bytes.subarray(ranges[at], ranges[at + 1]), payload]);
    const fault = schema.checkPayload(payload);
    if (fault !== undefined) faults.push({ index: at / 4, fault });
    if (performance.now() < dueMs) continue;
    await nextTurn();
    dueMs = performance.now() + TURN_MS;
  }
  return faults;
}
