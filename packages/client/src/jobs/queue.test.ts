/** Queues and workers against a broker in simulated time. */
import assert from 'node:assert/strict';
import test from 'node:test';
import * as z from 'zod';
import { Client } from '../client.ts';
import { BOOTSTRAP, type BrokerContext, playWithBroker } from '../testing/simulated-broker.ts';
import {
  type FailedJob,
  type JobAbortedError,
  listQueues,
  PermanentError,
  Queue,
} from './index.ts';

interface Scene extends BrokerContext {
  readonly client: Client;
  readonly queue: Queue<number>;
  readonly sleep: (delayMs: number) => Promise<void>;
  readonly until: (isSo: () => boolean | Promise<boolean>) => Promise<void>;
  readonly failed: () => Promise<FailedJob[]>;
}

function scene(name: string, script: (scene: Scene) => Promise<void>): void {
  test(name, () =>
    playWithBroker(
      async (context) => {
        await using client = new Client(context.world, { bootstrapServers: BOOTSTRAP });
        const queue = new Queue<number>(client, 'q');
        const sleep = (delayMs: number) => context.world.clock.sleep(delayMs);
        const until: Scene['until'] = async (isSo) => {
          while (!(await isSo())) await sleep(100);
        };
        const failed = () => Array.fromAsync(queue.failed.list());
        await script({ ...context, client, queue, sleep, until, failed });
      },
      {
        settings: {
          'share.coordinator.state.topic.num.partitions': '1',
          'transaction.state.log.num.partitions': '1',
        },
      },
    ),
  );
}

const numbers = (count: number): number[] => Array.from({ length: count }, (_, n) => n);
const jobsOf = (count: number) => numbers(count).map((data) => ({ data }));
const inOrder = (list: readonly number[]): number[] => list.toSorted((a, b) => a - b);

scene('jobs from before the first worker run, within its concurrency', async (it) => {
  const { client, queue, sleep, until } = it;
  const id = await queue.add(-1, { headers: { tenant: 'a' } });
  await queue.addAll(jobsOf(20));
  assert.deepEqual(await listQueues(client), ['q']);
  assert.deepEqual(await queue.counts(), { unfinished: 21, failed: 0, workers: 0 });
  const done: number[] = [];
  let most = 0;
  const worker = await queue.work(
    async (job) => {
      if (job.data < 0)
        assert.deepEqual([job.id, job.attempt, job.headers], [id, 1, { tenant: 'a' }]);
      most = Math.max(most, worker.runningCount);
      await sleep(100);
      done.push(job.data);
    },
    { concurrency: 4 },
  );
  await until(async () => (await queue.counts()).unfinished === 0);
  assert.deepEqual([inOrder(done), most], [[-1, ...numbers(20)], 4]);
  assert.deepEqual(await queue.counts(), { unfinished: 0, failed: 0, workers: 1 });
});

scene('failed jobs keep error and headers, and are retried and removed', async (it) => {
  const { client, queue, until, failed } = it;
  const id = await queue.add(1, { headers: { tenant: 'a' } });
  await client.producer().send({ topic: queue.names.topic, value: '{no' });
  await queue.add(3);
  const done: string[] = [];
  let isBroken = true;
  await queue.work((job) => {
    if (isBroken) throw new PermanentError(`no ${job.data}`);
    done.push(`${job.id} ${job.attempt} ${job.headers['tenant']}`);
  });
  await until(async () => (await queue.failed.count()) === 3);
  const [first, second, third] = (await failed()).toSorted((a, b) => a.id.localeCompare(b.id));
  assert.partialDeepStrictEqual(first, {
    id,
    text: '1',
    headers: { tenant: 'a' },
    reason: 'error',
    error: { name: 'PermanentError', message: 'no 1' },
  });
  assert.partialDeepStrictEqual(second, { text: '{no', reason: 'invalid' });
  await assert.rejects(queue.failed.remove([third!.reference, 'x']), /nothing was changed/);
  isBroken = false;
  assert.equal(await queue.failed.remove([third!.reference]), 1);
  assert.equal(await queue.failed.retry([first!.reference]), 1);
  await until(() => done.length === 1);
  assert.deepEqual(done, [`${id} 1 a`]);
  assert.deepEqual(await failed(), [second]);
  assert.equal(await queue.failed.remove('all'), 1);
  assert.deepEqual(await failed(), []);
});

scene('callers that retry the same failed jobs at once add each of them once', async (it) => {
  const { queue, sleep, until, failed } = it;
  await queue.addAll(jobsOf(20));
  const runs: number[] = [];
  const handler = ({ data }: { data: number }): never => {
    runs.push(data);
    throw new Error('not yet');
  };
  await queue.work(handler, { attempts: 1, onFailure: () => undefined });
  // The second round shows that a job which fails again can be retried again at once.
  for (const round of [1, 2, 3]) {
    await until(async () => runs.length >= 20 * round && (await failed()).length === 20);
    // Simulated time, in which a duplicate would arrive.
    await sleep(5000);
    assert.equal(runs.length, 20 * round);
    assert.equal(new Set(runs.slice(-20)).size, 20);
    await Promise.all([1, 2, 3].map(() => queue.failed.retry('all')));
  }
});

scene('a long job keeps its lock, and a hung one loses its slot', async (it) => {
  const { queue, sleep, until, failed } = it;
  await queue.addAll(jobsOf(3));
  const events: string[] = [];
  const handler = async ({ data, signal }: { data: number; signal: AbortSignal }) => {
    events.push(`start ${data}`);
    signal.addEventListener('abort', () => events.push((signal.reason as JobAbortedError).reason));
    await (data === 1 ? new Promise(() => undefined) : sleep(data === 0 ? 70_000 : 0));
  };
  await queue.work(handler, { timeoutMs: 80_000, attempts: 1 });
  await sleep(150_000);
  await until(async () => (await queue.counts()).unfinished === 0);
  assert.deepEqual(events, ['start 0', 'start 1', 'timeout', 'start 2']);
  assert.match((await failed())[0]!.error.message, /within 80000 ms/);
});

scene('restarts of workers use no attempts, and lose no jobs', async (it) => {
  const { queue, until, failed } = it;
  const ids = await Promise.all(numbers(3).map((data) => queue.add(data)));
  for (let restart = 0; restart < 12; restart++) {
    const signals: AbortSignal[] = [];
    const worker = await queue.work(({ signal }) => new Promise(() => signals.push(signal)), {
      concurrency: 3,
      attempts: 1,
    });
    await until(() => signals.length === 3);
    await worker.stop({ timeoutMs: 100 });
    assert.ok(signals.every(({ aborted }) => aborted));
  }
  const done: string[] = [];
  await queue.work(({ id, attempt }) => done.push(`${id} ${attempt}`));
  await until(() => done.length === 3);
  assert.deepEqual([done.sort(), await failed()], [ids.map((id) => `${id} 1`), []]);
});

scene('jobs that kill their worker fail, and the others complete', async (it) => {
  const { queue, until, failed } = it;
  await queue.addAll(jobsOf(60).map((job) => ({ ...job, headers: { tenant: 'a' } })));
  const machine = it.machine('worker');
  const done = new Set<number>();
  let isAlive = false;
  await until(async () => {
    if (isAlive) return (await queue.counts()).unfinished === 0;
    isAlive = true;
    const world = machine.boot();
    const handler = async ({ data }: { data: number }) => {
      await world.clock.sleep(1);
      if (data !== 20 && data !== 23) return done.add(data);
      machine.kill();
      isAlive = false;
      return new Promise(() => undefined);
    };
    const own = new Queue<number>(new Client(world, { bootstrapServers: BOOTSTRAP }), 'q');
    await own.work(handler, { concurrency: 8 });
    return false;
  });
  const expected = ['20', '23'].map((text) => [text, 'interrupted', { tenant: 'a' }]);
  assert.deepEqual(
    (await failed()).map(({ text, reason, headers }) => [text, reason, headers]),
    expected,
  );
  assert.equal(done.size, 58);
});

scene('a job whose lock is lost is aborted, and runs again', async (it) => {
  const { queue, until, restart } = it;
  await queue.add(1);
  const events: string[] = [];
  await queue.work(async ({ signal, attempt }) => {
    if (events.push(`attempt ${attempt}`) > 1) return;
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    events.push((signal.reason as JobAbortedError).reason);
    throw signal.reason;
  });
  await until(() => events.length === 1);
  await restart(1000);
  await it.sleep(2000);
  assert.equal(events[1], 'lock-lost');
  await until(() => events.length === 3);
  assert.deepEqual(events, ['attempt 1', 'lock-lost', 'attempt 1']);
});

scene('closing the client lets running jobs finish', async ({ world, queue, sleep, until }) => {
  await queue.addAll(jobsOf(2));
  const other = new Client(world, { bootstrapServers: BOOTSTRAP });
  const worker = await new Queue(other, 'q').work(() => sleep(3000));
  await until(() => worker.runningCount === 1);
  await other.close();
  assert.deepEqual(await queue.counts(), { unfinished: 1, failed: 0, workers: 0 });
});

scene('jobs that were fetched ahead do not wait behind a slow one', async (it) => {
  const { queue, sleep, until } = it;
  await queue.addAll(jobsOf(200));
  const done = new Set<number>();
  let isSlow = false;
  const handler = async ({ data }: { data: number }) => {
    isSlow ||= data === 100;
    if (data === 100) await sleep(20_000);
    done.add(data);
  };
  await queue.work(handler);
  await until(() => isSlow);
  await queue.work(handler);
  await until(() => done.size >= 199);
  assert.ok(!done.has(100));
});

scene("the broker's dead letters are failed jobs, with their headers", async (it) => {
  const { client, queue, until, failed } = it;
  const id = await queue.add(7, { headers: { tenant: 'a' } });
  const { group: groupId, topic: topics } = queue.names;
  const consumer = client.shareConsumer({ groupId, topics });
  for await (const record of consumer) {
    record.reject();
    break;
  }
  await consumer.close();
  await until(async () => (await queue.failed.count()) === 1);
  const expected = { id, text: '7', reason: 'dropped', headers: { tenant: 'a' } };
  assert.partialDeepStrictEqual(await failed(), [expected]);
});

scene('only finished jobs are deleted from the topic', async (it) => {
  const { client, queue, sleep, until } = it;
  const admin = client.admin();
  const { topic } = queue.names;
  await admin.createTopics([{ name: topic, configs: { 'retention.ms': '1000' } }]);
  await queue.addAll(jobsOf(5));
  const [configs] = await admin.describeConfigs([{ type: 'topic', name: topic }]);
  assert.equal(configs?.entries.find(({ name }) => name === 'retention.ms')?.value, '-1');
  const worker = await queue.work(({ data }) => sleep(data === 3 ? 100_000 : 50), { historyMs: 0 });
  const start = async () =>
    (await admin.listOffsets([{ topic, partition: 0, timestamp: -2 }]))[0]?.offset;
  await sleep(40_000);
  await until(async () => (await start()) !== 0);
  // The stored start offset of a group may be one acknowledgement behind.
  assert.ok([2, 3].includes((await start())!));
  await worker.stop({ timeoutMs: 0 });
});

scene('attempts back off, keep id and headers, and end among the failed jobs', async (it) => {
  const { world, queue, until, failed } = it;
  const id = await queue.add(1, { headers: { tenant: 'a' } });
  await queue.add(2, { attempts: 1 });
  const seen: string[] = [];
  const times: number[] = [];
  await queue.work(
    (job) => {
      if (job.data === 1) seen.push(`${job.id} ${job.attempt} ${job.headers['tenant']}`);
      if (job.data === 1) times.push(world.clock.nowMs());
      throw new Error(`attempt ${job.attempt}`);
    },
    { attempts: 3, backoffMs: 5000 },
  );
  await until(async () => (await queue.failed.count()) === 2);
  assert.deepEqual(seen, [`${id} 1 a`, `${id} 2 a`, `${id} 3 a`]);
  assert.ok(times[1]! - times[0]! >= 4000 && times[2]! - times[1]! >= 8000, times.join());
  assert.deepEqual(
    (await failed()).map(({ text, attempt, error }) => [text, attempt, error.message]),
    [
      ['2', 1, 'attempt 1'],
      ['1', 3, 'attempt 3'],
    ],
  );
});

scene('delayed jobs wait, can be cancelled, and ids drop duplicates', async (it) => {
  const { world, queue, until } = it;
  const startMs = world.clock.nowMs();
  await queue.add(1, { delayMs: 20_000 });
  await queue.cancel(await queue.add(2, { delayMs: 10_000 }));
  await queue.addAll([3, 4].map((data) => ({ data, id: 'same' })));
  await queue.add(5, { at: new Date(startMs + 15_000) });
  const done: [number, number][] = [];
  await queue.work(({ data }) => done.push([data, world.clock.nowMs() - startMs]));
  await until(() => done.length === 3);
  assert.deepEqual(
    done.map(([data]) => data),
    [3, 5, 1],
  );
  assert.ok(done[1]![1] >= 15_000 && done[2]![1] >= 20_000);
});

scene('a schedule fires once a time, and setting it again keeps retries', async (it) => {
  const { queue, sleep, until } = it;
  const options = { cron: '* * * * *', timeZone: 'Europe/Prague', data: 1 };
  await assert.rejects(queue.schedule('s', { ...options, cron: 'often' }), /INVALID_RECORD/);
  await queue.schedule('s', options);
  const seen: { id: string; attempt: number; dueMs: number; schedule: unknown }[] = [];
  await queue.work(
    ({ id, attempt, dueMs, schedule }) => {
      if (seen.push({ id, attempt, dueMs, schedule }) === 1) throw new Error('once');
    },
    { backoffMs: 10_000, onFailure: () => queue.schedule('s', options) },
  );
  await until(() => seen.length === 3);
  await queue.unschedule('s');
  await sleep(70_000);
  const { dueMs } = seen[0]!;
  assert.deepEqual(
    seen.map(({ id, attempt, schedule }) => [id, attempt, schedule]),
    [
      [`s@${dueMs}`, 1, 's'],
      [`s@${dueMs}`, 2, 's'],
      [`s@${dueMs + 60_000}`, 1, 's'],
    ],
  );
});

scene('calls take effect in the order in which they were made, awaited or not', async (it) => {
  const { client, world, sleep } = it;
  const { random } = world;
  // A schema that takes its time lets a later call be ready first.
  const schema = z.number().refine((data) => data % 2 === 0 || sleep(data % 7).then(() => true));
  const queue = new Queue(client, 'q', { schema });
  const expected = new Map<string, number>();
  const calls: Promise<unknown>[] = [];
  for (const data of numbers(300)) {
    const id = `${random.integer(20)}`;
    const job = { id, delayMs: 60_000 };
    const kind = random.integer(5);
    if (kind === 0) calls.push(queue.add(data, job));
    if (kind === 1) calls.push(queue.addAll([{ ...job, data }]));
    if (kind <= 1) expected.set(id, expected.get(id) ?? data);
    if (kind === 2) calls.push(queue.cancel(id));
    if (kind === 2) expected.delete(id);
    if (kind === 3) calls.push(queue.schedule(id, { cron: '*/2 * * * *', data }));
    if (kind === 3) expected.set(`schedule ${id}`, data);
    if (kind === 4) calls.push(queue.unschedule(id));
    if (kind === 4) expected.delete(`schedule ${id}`);
    if (random.integer(30) === 0) await Promise.all(calls);
  }
  await Promise.all([queue.close(), ...calls]);
  const seen = new Map<string, number>();
  const endMs = world.clock.nowMs();
  await it.queue.work(({ id, schedule, data, dueMs }) => {
    if (dueMs > endMs) seen.set(schedule === undefined ? id : `schedule ${schedule}`, data);
  });
  await sleep(130_000);
  assert.deepEqual(seen, expected);
});

scene('a queue that is created again gives other ids', async ({ client, queue, sleep }) => {
  const first = await queue.add(1);
  await client.admin().deleteTopics([queue.names.topic]);
  await sleep(1000);
  assert.notEqual(await new Queue(client, 'q').add(1), first);
});

scene(
  'jobs and records share the fate of their transaction, however long they take',
  async (it) => {
    const { client, world, sleep } = it;
    const { random } = world;
    const slowly = <Value>(value: Value) => sleep(random.integer(50)).then(() => value);
    const queues = [
      () => it.queue,
      () => new Queue<number>(client, 'q'),
      () => new Queue(client, 'q', { schema: z.number().refine(() => slowly(true)) }),
    ];
    await it.queue.addAll([]);
    const plain = client.producer({ transactionalId: 'plain' });
    const value = { serialize: (data: number) => slowly(`${data}`) };
    const typed = client.producer({ transactionalId: 'typed', value });
    const committed: number[] = [];
    for (const data of numbers(60)) {
      const queue = queues[random.integer(queues.length + 1)]?.();
      const isAborted = random.integer(2) === 0;
      const work = async (): Promise<void> => {
        const sending =
          queue?.add(data, { producer: plain }) ?? typed.send({ topic: 'jobs.q', value: data });
        if (random.integer(3) === 0) await sending;
        else sending.catch(() => undefined);
        if (isAborted) throw new Error('no');
      };
      const ending = (queue === undefined ? typed : plain).transaction(work);
      await (isAborted ? assert.rejects(ending, /no/) : ending.then(() => committed.push(data)));
    }
    await assert.rejects(queues[1]!().add(-1, { producer: plain }), /no transaction is open/);
    const done: number[] = [];
    await it.queue.work(({ data }) => done.push(data));
    await sleep(10_000);
    assert.deepEqual(inOrder(done), committed);
  },
);

scene('closing the client writes the jobs that were not awaited', async ({ world, queue }) => {
  const client = new Client(world, { bootstrapServers: BOOTSTRAP });
  await Promise.all([new Queue(client, 'q').add(1), client.close()]);
  assert.equal((await queue.counts()).unfinished, 1);
});

scene('mistakes are refused with advice', async ({ client, queue }) => {
  assert.throws(() => new Queue(client, 'a:b'), /no name for a queue/);
  await assert.rejects(queue.add(1, { delay: 5 } as object), /did you mean delayMs/);
  await assert.rejects(queue.add(1, { delayMs: Number.NaN }), /delayMs of add must be/);
  await assert.rejects(queue.add(1, { at: 1_800_000_000 }), /not seconds/);
  await assert.rejects(queue.add(1, { delayMs: 1, at: 1.8e12 }), /only one/);
  await assert.rejects(queue.add(1, { headers: { 'deliver-at': '1' } }), /reserved/);
  await assert.rejects(queue.add(undefined as never), /cannot be serialized/);
  await assert.rejects(queue.add('x'.repeat(1e6) as never), /store the data elsewhere/);
  await assert.rejects(queue.work(String, { concurrency: 0 }), /at least 1/);
  const typed = new Queue(client, 'q', { schema: z.object({ to: z.email() }) });
  await assert.rejects(typed.addAll([{ data: { to: 'a@b.cz' } }, { data: { to: '' } }]), /to: /);
  assert.deepEqual(await listQueues(client), []);
  await queue.close();
  await assert.rejects(queue.add(1), /is closed/);
});
