import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { Worker } from 'node:worker_threads';
import { descriptorLock, sqliteLock } from './kernel-locks.ts';
import { takeLock } from './lock.ts';
import { syncEach } from './sync-all.ts';

function inDirectory(task: (directory: string) => void | Promise<void>): () => Promise<void> {
  return async () => {
    const directory = mkdtempSync(join(tmpdir(), 'odradek-lock-'));
    try {
      await task(directory);
    } finally {
      rmSync(directory, { recursive: true });
    }
  };
}

/** The best way of this Node, and the one that every Node has. */
const ways = { default: undefined, sqlite: sqliteLock() };

/** A program that takes the lock, prints the result, and runs until its input ends. */
function taker(path: string, way: string): string {
  return `
    const { takeLock } = require(${JSON.stringify(join(import.meta.dirname, 'lock.ts'))});
    const { sqliteLock } = require(${JSON.stringify(join(import.meta.dirname, 'kernel-locks.ts'))});
    const lock = takeLock(${JSON.stringify(path)}, undefined, ${way === 'sqlite' ? 'sqliteLock()' : ''});
    process.stdout.write(lock === undefined ? 'refused' : 'taken');
    process.stdin.resume();`;
}

function inProcess(path: string, way: string): string {
  return String(spawnSync(process.execPath, ['-e', taker(path, way)]).stdout);
}

async function inThread(path: string, way: string): Promise<string> {
  const worker = new Worker(taker(path, way), { eval: true, stdout: true });
  const [[result]] = await Promise.all([once(worker.stdout, 'data'), once(worker, 'exit')]);
  return String(result);
}

/** The holder's name means nothing in another container. Closing the file here could end its lock. */
function hideHolder(path: string): void {
  assert.equal(spawnSync('sh', ['-c', 'printf "1 1" > "$0"', path]).status, 0);
}

test(
  'the lock names its holder, and leaves nothing behind',
  inDirectory((directory) => {
    const lock = takeLock(join(directory, '.lock'));
    assert.match(readFileSync(join(directory, '.lock'), 'latin1'), new RegExp(`^${process.pid}`));
    assert.deepEqual(readdirSync(directory), ['.lock']);
    lock?.release();
    assert.deepEqual(readdirSync(directory), []);
  }),
);

for (const [way, kernelLock] of Object.entries(ways)) {
  const take = (path: string) => takeLock(path, { warn: (text) => assert.fail(text) }, kernelLock);

  test(
    `${way}: an invisible process holds the lock until it dies, and its child does not`,
    inDirectory(async (directory) => {
      const path = join(directory, '.lock');
      const child = `require('node:child_process').spawn('cat', { stdio: [3, 'ignore', 'ignore'] });`;
      const program = taker(path, way).replace('process.stdout', `${child} process.stdout`);
      const holder = spawn(process.execPath, ['-e', program], {
        stdio: ['pipe', 'pipe', 'inherit', 'pipe'],
      });
      try {
        assert.equal(String(await once(holder.stdout!, 'data')), 'taken');
        hideHolder(path);
        for (const other of Object.values(ways))
          assert.equal(takeLock(path, undefined, other), undefined);
        holder.kill('SIGKILL');
        await once(holder, 'exit');
        const lock = take(path);
        assert.ok(lock);
        lock.release();
        assert.deepEqual(readdirSync(directory), []);
      } finally {
        holder.kill('SIGKILL');
        holder.stdio[3]?.destroy();
      }
    }),
  );

  test(
    `${way}: it ends with its thread, and refusals within the process do not end it`,
    inDirectory(async (directory) => {
      const path = join(directory, '.lock');
      assert.equal(await inThread(path, way), 'taken');
      const lock = take(path);
      assert.ok(lock);
      hideHolder(path);
      assert.equal(take(path), undefined);
      assert.equal(await inThread(path, way), 'refused');
      assert.equal(inProcess(path, way), 'refused');
      lock.release();
      assert.equal(inProcess(path, way), 'taken');
    }),
  );

  test(
    `${way}: an older release holds it by its process id alone`,
    inDirectory((directory) => {
      const path = join(directory, '.lock');
      writeFileSync(path, String(process.ppid));
      assert.equal(take(path), undefined);
      assert.equal(readFileSync(path, 'latin1'), String(process.ppid));
    }),
  );

  test(
    `${way}: a missing directory is an error`,
    inDirectory((directory) => {
      assert.throws(() => take(join(directory, 'absent/.lock')), { code: 'ENOENT' });
    }),
  );
}

test(
  'a file system without locks is reported, and the process id still counts',
  inDirectory((directory) => {
    const file = join(directory, '.lock');
    const warnings: unknown[] = [];
    const take = () =>
      takeLock(file, { warn: (_, fields) => warnings.push(fields) }, () => 'refused');
    const lock = take();
    assert.ok(lock);
    assert.deepEqual(warnings, [{ file, reason: 'the file system has no locks' }]);
    assert.equal(take(), undefined);
    lock.release();
    assert.deepEqual(readdirSync(directory), []);
  }),
);

test(
  'a process that only has the number of the dead one does not hold it',
  inDirectory((directory) => {
    const path = join(directory, '.lock');
    // This process, but not its start time; then a file that no process has written.
    for (const content of [`${process.pid} 1`, '1 1', '', 'nonsense', '-1', '0']) {
      writeFileSync(path, content);
      const lock = takeLock(path);
      assert.ok(lock, content);
      assert.equal(takeLock(path), undefined);
      lock.release();
    }
  }),
);

test(
  'a process that has ended holds nothing, even before anybody has taken note of that',
  { skip: process.platform !== 'linux' && 'only Linux tells' },
  inDirectory(async (directory) => {
    const path = join(directory, '.lock');
    // The shell becomes a program that never asks what became of the first one. That one must not
    // end before: a shell would take note.
    const parent = spawn('sh', ['-c', 'sleep 60 & echo $!; exec sleep 60']);
    const [told] = (await once(parent.stdout, 'data')) as [Buffer];
    const pid = Number(told.toString());
    const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
    while (readFileSync(`/proc/${parent.pid}/comm`, 'latin1') !== 'sleep\n') await turn();
    process.kill(pid, 'SIGKILL');
    const stat = (): string => readFileSync(`/proc/${pid}/stat`, 'latin1');
    while (!stat().includes(') Z ')) await turn();
    const started = stat()
      .slice(stat().lastIndexOf(')') + 2)
      .split(' ')[19];
    writeFileSync(path, `${pid} ${started}`);
    const lock = takeLock(path);
    assert.notEqual(lock, undefined);
    lock?.release();
    parent.kill();
    await once(parent, 'exit');
  }),
);

test(
  'a directory stays locked after its lock file was deleted, where descriptors can be locked',
  inDirectory((directory) => {
    const path = join(directory, '.lock');
    const lock = takeLock(path);
    rmSync(path);
    assert.equal(inProcess(path, 'default'), descriptorLock() ? 'refused' : 'taken');
    lock?.release();
    assert.equal(inProcess(path, 'default'), 'taken');
  }),
);

test(
  'a directory stays locked when its files are synced one by one, as on macOS',
  inDirectory(async (directory) => {
    const path = join(directory, '.lock');
    const lock = takeLock(path, undefined, ways.sqlite);
    await syncEach(directory);
    hideHolder(path);
    assert.equal(inProcess(path, 'sqlite'), 'refused');
    lock!.release();
  }),
);
