/** Which subnets a node accepts as the host of an ACL, and which of them contain 127.0.0.1. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';

export const subnetHosts: readonly string[] = [
  ...['127.0.0.0/8', '127.0.0.1/32', '127.0.0.0/31', '127.0.0.2/31', '127.9.9.9/8', '0.0.0.0/0'],
  ...['127.000.0.01/032', '127.000.0.01/08', '10.0.0.0/8', '::/0', '::1/128', '[2001:db8::]/+32'],
  ...['127.0.0.0/33', '127.0.0.256/8', '127.0/8', '127.0.0.0/', '/8', '127.0.0.0/8/8', 'a/b', ''],
  ...['::1/129', '::1/-1', '::1/x', '1:2/64', '::ffff:127.0.0.1/128'],
];

/** `describe` asks for a topic as the user, from 127.0.0.1. */
export async function subnetAnswers(
  bootstrap: string,
  user: string,
  describe: (topic: string) => Promise<string>,
): Promise<Map<string, string>> {
  await using client = new Client({ bootstrapServers: bootstrap });
  const admin = client.admin();
  const answers = new Map<string, string>();
  for (const [index, host] of subnetHosts.entries()) {
    const resourceName = `subnet-${index}`;
    const entry = {
      ...({ resourceType: 'topic', resourceName, patternType: 'literal' } as const),
      ...({ principal: `User:${user}`, host, operation: 'describe', permission: 'allow' } as const),
    };
    const refusal = await admin.createAcls([entry]).then(() => undefined, String);
    if (refusal === undefined)
      await eventually(async () => assert.ok((await admin.describeAcls({ resourceName })).length));
    answers.set(`an ACL for the host '${host}'`, refusal ?? (await describe(resourceName)));
  }
  return answers;
}
