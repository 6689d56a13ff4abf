/** The page of all limits. It is assembled from the pages that own them, so each is written once. */
import { globSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { root } from '../run.ts';
import { titleOf, withLinks } from '../site/markdown.ts';
import { pageOf } from './page.ts';

interface Part {
  /** On the assembled page. Other pages link to its anchor. */
  readonly heading: string;
  readonly page: string;
  /** The section of `page` that is copied, if not `Limits`. */
  readonly section?: string;
}

const PAGE = 'docs/reference/not-done.md';
const BROKER_PAGE = 'docs/concepts/broker-differences.md';
const LIMITS = 'Limits';

const parts: readonly Part[] = [
  { heading: 'The broker', page: BROKER_PAGE },
  { heading: 'Settings without effect', page: BROKER_PAGE, section: 'Settings without effect' },
  { heading: 'Intentional differences', page: BROKER_PAGE, section: 'Intentional differences' },
  { heading: 'Security', page: 'docs/operate/security.md' },
  { heading: 'The client', page: 'docs/client/README.md' },
  { heading: 'Schemas', page: 'docs/schemas/README.md' },
  { heading: 'Connect workers', page: 'docs/connect/README.md' },
  { heading: 'Connectors', page: 'docs/connect/connectors/README.md' },
  { heading: 'Streams', page: 'docs/streams/README.md' },
  { heading: 'SQL', page: 'docs/sql/README.md' },
  { heading: 'HTTP gateway', page: 'docs/gateway/README.md' },
  { heading: 'Iceberg tables', page: 'docs/iceberg/README.md' },
  { heading: 'Cluster links', page: 'docs/operate/links.md' },
  { heading: 'Web console', page: 'docs/start/console.md' },
];

export function limitsPage(): string {
  const paths = globSync('docs/**/*.md', { cwd: root }).map((path) => path.replaceAll('\\', '/'));
  const pages = new Map(paths.map((path) => [path, readFileSync(join(root, path), 'utf8')]));
  return pageOf(
    'Limits and differences from Apache Kafka',
    'This page collects the limits of each part of Odradek from the guide of that part.',
    'The [last section](#further-limits) links to the limits of individual features and procedures.',
    ...parts.flatMap((part) => ['', `## ${part.heading}`, '', textOfPart(part, pages)]),
    '',
    '## Further limits',
    '',
    ...furtherLimits(pages),
  );
}

export function textOfPart(part: Part, pages: ReadonlyMap<string, string>): string {
  const { page, section = LIMITS } = part;
  const text = sectionOf(pages.get(page) ?? '', section);
  if (text === undefined || text === '') {
    throw new Error(`${page} needs a section "## ${section}", which ${PAGE} includes`);
  }
  return withLinks(text, (link) => movedLink(link, page));
}

/** A list of links to the sections on limits that no part includes, at any level of heading. */
export function furtherLimits(pages: ReadonlyMap<string, string>): string[] {
  const included = new Set([PAGE, ...parts.map(({ page }) => page)]);
  return [...pages]
    .filter(([path, text]) => !included.has(path) && /^##+ Limits$/m.test(text))
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([path, text]) => `- [${titleOf(text) ?? path}](${movedLink('#limits', path)})`);
}

/** The text below a `##` heading, with its subsections. */
function sectionOf(text: string, heading: string): string | undefined {
  // A line of a code block may look like a heading.
  const headings = [...text.matchAll(/^ *```[^]*?^ *```|^## (?<name>.*)$/gm)].filter(
    ({ groups }) => groups?.['name'] !== undefined,
  );
  const at = headings.findIndex(({ groups }) => groups?.['name'] === heading);
  const start = headings[at];
  return start && text.slice(start.index + start[0].length, headings[at + 1]?.index).trim();
}

/** A link of the page `from`, as the assembled page must write it. */
function movedLink(link: string, from: string): string {
  if (/^\w+:/.test(link)) return link;
  const [path = '', anchor] = link.split('#');
  const target = path === '' ? from : posix.join(posix.dirname(from), path);
  const moved = posix.relative(posix.dirname(PAGE), target);
  return anchor === undefined ? moved : `${moved}#${anchor}`;
}
