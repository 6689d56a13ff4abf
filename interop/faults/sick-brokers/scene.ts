/**
 * Runs one part of the suite, with its `Order` as the argument. It is a process of its own, because
 * only one in the clients' namespace reaches the nodes. It also ends with its input.
 */
import assert from 'node:assert/strict';
import { brokerJava } from '../../harness/brokers/nodes.ts';
import { quickJava } from '../../harness/programs/java.ts';
import { java } from '../../harness/programs/toolchains.ts';
import { runFullLoad } from './full-load.ts';
import type { Order } from './messages.ts';
import { Network } from './network.ts';
import { runSickness } from './sick-node.ts';
import { sicknesses } from './sicknesses.ts';

const { part, network: name, ...options } = JSON.parse(process.argv[2] ?? '') as Order;
const network = new Network(name);
process.stdin.resume().on('end', () => process.exit(1));
if (options.kind === 'apache') await java();
brokerJava.flags = quickJava;

if (part.type === 'load') await runFullLoad(network, options, part.minutes);
else {
  const sickness = sicknesses.find((each) => each.name === part.name) ?? assert.fail(part.name);
  await runSickness(network, options, { sickness, shift: part.shift });
}
process.exit(0);
