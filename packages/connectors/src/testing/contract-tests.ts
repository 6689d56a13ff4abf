/** For tests: runs a contract with Node's test runner. */
import type { TestContext } from 'node:test';
import type { Contract } from '@odradek/connect/testing';

export async function testContract(
  t: TestContext,
  { checks, exemptions }: Contract,
): Promise<void> {
  for (const { name, run } of checks) await t.test(name, run);
  for (const line of exemptions) t.diagnostic(`does not apply: ${line}`);
}
