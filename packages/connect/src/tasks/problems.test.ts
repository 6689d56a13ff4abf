/** A problem about data stays until its cause ends or it is acknowledged, whatever happens to its task. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import * as fc from 'fast-check';
import { type RunningWorker, startWorker } from '../entries/worker.ts';
import { askWorker } from '../group/requests.ts';
import { type ProblemReporter, problemKind, sourceConnector } from '../index.ts';
import { jobId } from '../storage/job-id.ts';
import { LocalLog } from '../storage/log.ts';
import { OffsetStore } from '../storage/offset-store.ts';
import { ProblemStore } from '../storage/problem-store.ts';
import { becomes, description, silent } from '../testing/stage.ts';
import { untilAborted } from '../waiting.ts';
import { LastingProblems } from './lasting-problems.ts';

const texts = { subject: 'table', meaning: 'For tests.', advice: 'Look.' };
const lost = problemKind({ ...texts, code: 'test.lost', severity: 'data-lost' });
const waiting = problemKind({ ...texts, code: 'test.waiting', severity: 'stalled' });

const broker = await startBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } });
after(() => broker.stop());

/** Only its first run reports anything by itself. */
function scene(name: string) {
  const runs: ProblemReporter[] = [];
  const source = sourceConnector({
    ...description,
    name: 'Source',
    async *read(task) {
      if (runs.push(task) === 1) {
        task.setProblems(
          lost,
          ['a', 'b', 'c'].map((table) => [table, `${table} lacks rows`]),
        );
        task.setProblem(waiting('d'), 'd is locked');
      }
      yield [];
      await untilAborted(task.signal);
    },
  });
  const properties = {
    'bootstrap.servers': broker.bootstrapServers,
    listeners: 'http://127.0.0.1:0',
    'group.id': name,
    'heartbeat.interval.ms': '50',
  };
  const shows = (worker: RunningWorker, ...expected: string[]) =>
    becomes(() => {
      const status = worker.status(name);
      return [status?.connector, ...(status?.tasks ?? [])].flatMap((job) =>
        (job?.problems ?? []).map(({ subject }) => `${job?.state} ${subject}`),
      );
    }, expected);
  return {
    runs,
    shows,
    start: () => startWorker({ properties, plugins: [source], report: silent }),
  };
}

test('problems about data outlive restarts, pauses and workers, and end one by one', async () => {
  const { runs, shows, start } = scene('lossy');
  {
    await using first = await start();
    await first.put('lossy', { 'connector.class': 'Source' });
    await shows(first, 'RUNNING a', 'RUNNING b', 'RUNNING c', 'RUNNING d');
    assert.match(
      first.status('lossy')?.tasks[0]?.trace ?? '',
      /^a lacks rows. Look. \[test.lost]\n/,
    );
    const metrics = await (await fetch(`${first.url}/metrics`)).text();
    assert.match(metrics, /problems\{connector="lossy",code="test.lost",severity="data-lost"} 3\n/);
  }
  await using worker = await start();
  const ask = (method: string, path: string, body?: object) =>
    askWorker(worker.url, `${method} /connectors/lossy/${path}`, { body });
  await becomes(() => runs.length, 2);
  await ask('POST', 'tasks/0/restart');
  await becomes(() => runs.length, 3);
  await shows(worker, 'RUNNING a', 'RUNNING b', 'RUNNING c');
  runs[2]?.setProblem(lost('a'), undefined);
  await ask('PUT', 'pause');
  await shows(worker, 'PAUSED b', 'PAUSED c');
  await ask('PUT', 'stop');
  await shows(worker, 'STOPPED b', 'STOPPED c');
  await ask('POST', 'problems/acknowledge', { code: 'test.lost', subject: 'b' });
  await shows(worker, 'STOPPED c');
  await assert.rejects(
    ask('POST', 'problems/acknowledge', { code: 'test.lost', subject: 'b' }),
    /has no problem test.lost b to acknowledge/,
  );
});

test('a warning that a release without codes has stored is shown, and can be acknowledged', async () => {
  const { shows, start } = scene('older');
  await using worker = await start();
  await using client = new Client({ bootstrapServers: broker.bootstrapServers });
  await client.producer().send({
    topic: 'older-offsets',
    key: '["odradek.problems",{"task":"0:older"}]',
    value: '{"plugin gap":"records are lost. Restart the task to clear this"}',
  });
  await worker.put('older', { 'connector.class': 'Source' });
  await shows(worker, 'RUNNING a', 'RUNNING b', 'RUNNING c', 'RUNNING gap', 'RUNNING d');
  assert.match(worker.status('older')?.tasks[0]?.trace ?? '', /^records are lost \[plugin.past/m);
  for (const code of ['plugin.past-event', 'test.lost'])
    await askWorker(worker.url, 'POST /connectors/older/problems/acknowledge', { body: { code } });
  await askWorker(worker.url, 'POST /connectors/older/tasks/0/restart');
  await shows(worker);
});

test('the stored problems are the last word of any task or user on each subject', () => {
  const step = fc.record({
    kind: fc.constantFrom('put', 'put', 'remove', 'acknowledge', 'replace task'),
    task: fc.nat(1),
    subject: fc.constantFrom('a', 'b', 'c'),
    /** Whether the subject changes again while the first change is being stored. */
    isOvertaken: fc.boolean(),
  });
  return fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), async (steps) => {
      const offsets = new OffsetStore(new LocalLog());
      await offsets.start();
      const store = new ProblemStore(offsets, 'copy');
      const open = (task: number) => new LastingProblems(offsets, jobId('copy', task));
      const views = [open(0), open(1)];
      const model = new Map<string, string>();
      for (const [index, { kind, task, subject, isOvertaken }] of steps.entries()) {
        if (kind === 'replace task') views[task] = open(task);
        const view = views[task]!;
        const id = { code: 'test.lost', subject };
        const put = (message: string): void => {
          view.put({ ...id, severity: 'data-lost', advice: '', message });
          model.set(subject, message);
        };
        await view.load();
        if (kind === 'put') put(`${index}`);
        if (kind === 'remove') view.remove(id);
        if (kind === 'acknowledge') await store.change([], [id]);
        if (kind === 'remove' || kind === 'acknowledge') model.delete(subject);
        const saving = view.save();
        await Promise.resolve();
        if (isOvertaken) put(`${index} again`);
        await saving;
        view.refresh();
        await view.save();
        for (const all of [await store.list(), view.all])
          assert.deepEqual(new Map(all.map((each) => [each.subject, each.message])), model);
      }
    }),
  );
});
