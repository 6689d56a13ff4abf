/** The table of the interop suites in `interop/README.md`, by the folder that each is in. */
import type { Suite } from '../../interop/harness/suite.ts';
import { loadSuites, subjects, suiteFolders } from '../../interop/suites.ts';

const GENERATED = /(<!-- suites: made by `npm run docs` -->\n)[^]*?(<!-- end -->)/;

export async function withSuites(page: string): Promise<string> {
  const bySubject = Map.groupBy(
    await loadSuites(),
    ({ name }) => suiteFolders.get(name)?.split('/')[0],
  );
  const sections = Object.entries(subjects).flatMap(([subject, title]) => [
    `### ${title}: \`${subject}/\``,
    '',
    '| suite | what a pass means | in `.ci/run` |',
    '|---|---|---|',
    ...(bySubject.get(subject) ?? [])
      .toSorted((a, b) => a.name.localeCompare(b.name, 'en'))
      .map((suite) => `| \`${suite.name}\` | ${suite.proves} | ${shareOfCi(suite)} |`),
    '',
  ]);
  return page.replace(GENERATED, (_, start, end) => [start, ...sections, end].join('\n'));
}

function shareOfCi({ ciParts, hasLongRun }: Suite): string {
  if (ciParts === undefined) return hasLongRun ? 'a short form' : 'all';
  const words = ciParts.flatMap((part) => part.split(','));
  return words.map((word) => `\`${word}\``).join(', ') || 'nothing';
}
