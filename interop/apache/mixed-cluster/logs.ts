/**
 * Reads the log of a partition from a node's directory, and checks that replicas on nodes of both
 * kinds are identical: the batches with their leader epochs, however they are split into segments.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@odradek/world/testing';
import type { BrokerNode } from '../../harness/brokers/nodes.ts';

/** The batches of all segments. */
export function storedLog(node: BrokerNode, partition: string): Buffer {
  const folder = join(node.dataDirectory, partition);
  if (!existsSync(folder)) return Buffer.alloc(0);
  const segments = readdirSync(folder).filter((name) => name.endsWith('.log'));
  return Buffer.concat(segments.sort().map((name) => readFileSync(join(folder, name))));
}

/** Waits until the replicas are identical and not empty. Reports the difference if they are not. */
export async function mustBeEqual(nodes: readonly BrokerNode[], partition: string): Promise<void> {
  let difference = '';
  try {
    await until(`${partition} is the same everywhere`, () => {
      difference = differenceOf(nodes, partition);
      return difference === '';
    });
  } catch (error) {
    throw new Error(`${partition}: ${difference}`, { cause: error });
  }
}

function differenceOf(nodes: readonly BrokerNode[], partition: string): string {
  const [first, ...others] = nodes;
  if (first === undefined) return 'no nodes';
  const log = storedLog(first, partition);
  if (log.length === 0) return `nothing at ${first.kind}`;
  for (const other of others) {
    const its = storedLog(other, partition);
    if (!its.equals(log)) {
      const at = firstDifference(log, its);
      return `${first.kind} has ${log.length} bytes, ${other.kind} ${its.length}, from ${at} on others`;
    }
  }
  return '';
}

function firstDifference(one: Buffer, other: Buffer): number {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at++;
  return at;
}
