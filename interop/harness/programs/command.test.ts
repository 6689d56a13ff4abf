import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { test } from 'node:test';

/**
 * Interrupts a suite that has started a program, and sends it `signal` where it would delete its folders.
 * Resolves with the suite's exit status once the program's connection has closed.
 */
async function interruptTwice(signal: NodeJS.Signals): Promise<unknown> {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const program = `net.connect(${(server.address() as AddressInfo).port}, '127.0.0.1')`;
  const script = `
    process.on('exit', () => process.kill(process.pid, '${signal}'));
    const { startInBackground } = await import(${JSON.stringify(import.meta.resolve('./command.ts'))});
    startInBackground(process.execPath, ['-e', "${program}"], { logFile: os.devNull });`;
  const suite = spawn(process.execPath, ['-e', script], { stdio: 'inherit' });
  const [socket] = (await once(server, 'connection')) as [Socket];
  const closed = once(socket.resume(), 'close', { signal: AbortSignal.timeout(30_000) });
  suite.kill('SIGTERM');
  const [[status]] = await Promise.all([once(suite, 'exit'), closed]).finally(() =>
    socket.destroy(),
  );
  return status;
}

test('a second signal does not cut short the end of an interrupted suite', async () => {
  assert.equal(await interruptTwice('SIGTERM'), 143);
});

test('a suite that is killed while it deletes its folders leaves no program behind', async () => {
  assert.equal(await interruptTwice('SIGKILL'), null);
});
