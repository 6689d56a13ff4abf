/** Runs `bench/floor`, a server that does only what no broker can avoid. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { goProgram } from '@odradek/interop';
import type { LoadTarget } from './load-generator.ts';

export async function startFloor(): Promise<LoadTarget & Disposable> {
  const program = await goProgram(join(import.meta.dirname, '../../floor'));
  if (!program.ok) throw new Error(program.missing);
  const folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-floor-'));
  const child = spawn(program.value, [folder.path], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [address] = await once(child.stdout, 'data');
  return {
    bootstrap: String(address).trim(),
    pid: child.pid ?? 0,
    logTail: () => 'see above',
    [Symbol.dispose]() {
      child.kill();
      folder.remove();
    },
  };
}
