/** The table of the interop suites in `interop/README.md`, by the folder that each is in. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { subjects, suites } from '../../interop/suites.ts';
import { root } from '../run.ts';

const GENERATED = /(<!-- suites: made by `npm run docs` -->\n)[^]*?(<!-- end -->)/;

export function withSuites(page: string): string {
  const bySubject = Map.groupBy(suites, ({ name }) => subjectOf(name));
  const sections = Object.entries(subjects).flatMap(([subject, title]) => [
    `### ${title}: \`${subject}/\``,
    '',
    '| suite | what a pass means | runs |',
    '|---|---|---|',
    ...(bySubject.get(subject) ?? [])
      .toSorted((a, b) => a.name.localeCompare(b.name, 'en'))
      .map((suite) => {
        const when = suite.runsOnlyWhenNamed ? 'when named' : suite.runsInCi ? 'in CI' : 'always';
        const long = suite.hasLongRun ? ', has a long form' : '';
        return `| \`${suite.name}\` | ${suite.proves} | ${when}${long} |`;
      }),
    '',
  ]);
  return page.replace(GENERATED, (_, start, end) => [start, ...sections, end].join('\n'));
}

function subjectOf(name: string): string {
  const subject = Object.keys(subjects).find((each) =>
    existsSync(join(root, 'interop', each, name, 'suite.ts')),
  );
  return subject ?? assert.fail(`the suite ${name} is not in interop/SUBJECT/${name}/suite.ts`);
}
