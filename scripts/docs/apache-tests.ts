/** The table in `docs/reference/interoperation.md` that counts Apache Kafka's own tests by their status. */
import { join } from 'node:path';
import { readStatuses, type Status } from '../../interop/apache/apache-tests/test-status.ts';
import { root } from '../run.ts';

const GENERATED = /(<!-- apache-tests: made by `npm run docs` -->\n)[^]*?(<!-- end -->)/;

const meanings: Readonly<Record<Status['kind'], string>> = {
  pass: 'The test must pass.',
  later: 'The test is known to fail.',
  'cannot-apply':
    'The test uses Java plugins or the broker’s memory, for example, or expects behavior that [differs on purpose](../concepts/broker-differences.md).',
};

export function withApacheTests(page: string): string {
  const statuses = [...readStatuses(join(root, 'interop/apache/apache-tests/status.tsv')).values()];
  const rows = Object.entries(meanings).map(([kind, meaning]) => {
    const count = statuses.filter((status) => status.kind === kind).length;
    return `| \`${kind}\` | ${count} | ${meaning} |`;
  });
  const lines = ['| status | test methods | meaning |', '|---|--:|---|', ...rows];
  return page.replace(GENERATED, (_, start, end) => [start, ...lines, '', end].join('\n'));
}
