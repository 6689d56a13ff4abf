/** Runs the contract of a connector as checks of a suite. */
import type { Contract } from '@odradek/connect/testing';
import type { Score } from './suite.ts';

export async function scoreContract(
  score: Score,
  title: string,
  contract: Contract,
): Promise<void> {
  for (const { name, run } of contract.checks) await score.check(`${title}: ${name}`, run);
  for (const line of contract.exemptions) score.say(`exempt  ${title}: ${line}`);
}
