/** The clock and the disk of one node, which `machine.c` changes while the node runs. */
import { realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BrokerNode } from '../../harness/brokers/nodes.ts';
import { cacheFolder, fillOnce, fingerprint } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { installed } from '../../harness/programs/servers.ts';

interface MachineFaults {
  readonly clockAheadSeconds?: number;
  readonly diskDelayMs?: number;
}

/** Compiles the library once, and returns its path. */
export async function machineLibrary(): Promise<string> {
  const source = join(import.meta.dirname, 'machine.c');
  const folder = cacheFolder(`sick-machine-${fingerprint(source)}`);
  const library = join(folder, 'machine.so');
  await fillOnce(folder, async () => {
    await runOrThrow(installed('cc'), [
      '-std=gnu23',
      '-O2',
      '-shared',
      '-fPIC',
      '-o',
      library,
      source,
      '-ldl',
    ]);
  });
  return library;
}

/** The words before the node's command. Its machine is healthy at first. */
export function machineLauncher(node: BrokerNode, library: string): readonly string[] {
  write(node, {}, 'w');
  return [
    'env',
    `LD_PRELOAD=${library}`,
    `SICK_MACHINE_FILE=${fileOf(node)}`,
    `SICK_MACHINE_DISK=${realpathSync(node.dataDirectory)}`,
  ];
}

export function impairMachine(node: BrokerNode, faults: MachineFaults): AsyncDisposable {
  // The node has mapped the file, and would crash if that were truncated.
  write(node, faults, 'r+');
  return { [Symbol.asyncDispose]: async () => write(node, {}, 'r+') };
}

function write(node: BrokerNode, faults: MachineFaults, flag: 'w' | 'r+'): void {
  const { clockAheadSeconds = 0, diskDelayMs = 0 } = faults;
  writeFileSync(fileOf(node), Int32Array.of(clockAheadSeconds, diskDelayMs), { flag });
}

function fileOf(node: BrokerNode): string {
  return join(node.folder, 'machine-faults');
}
