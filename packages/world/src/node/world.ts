/** This machine as a `World`. The only place where a process should put its parts together. */
import type { World } from '../world.ts';
import { NodeClock } from './clock.ts';
import { NodeDescriptors } from './descriptors.ts';
import { NodeDisk } from './disk.ts';
import { NodeNetwork } from './network.ts';
import { NodePool } from './pool.ts';
import { NodeRandom } from './random.ts';
import { NodeReport, type NodeReportOptions } from './report.ts';
import { tellOfSystemCalls } from './system-calls.ts';

export interface NodeWorldOptions {
  readonly report?: NodeReportOptions;
}

export function nodeWorld(options: NodeWorldOptions = {}): World {
  const report = new NodeReport(options.report);
  tellOfSystemCalls(report);
  return {
    clock: new NodeClock(),
    disk: new NodeDisk({}, report),
    network: new NodeNetwork({ report }),
    random: new NodeRandom(),
    pool: new NodePool(),
    report,
    descriptors: new NodeDescriptors(),
    kerberos: async () => (await import('./kerberos/index.ts')).systemKerberos,
  };
}
