/** Finds links to missing files or headings in the documents, and paths of missing files. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join, matchesGlob, normalize } from 'node:path';
import { root } from './run.ts';

/** Folders that are not part of the repository. */
const UNTRACKED = /^(dist|data|site\/dist)(\/|$)/;
/** Such as `packages/wire/src/definitions/NAME.ts`. */
const PLACEHOLDER = /\b[A-Z]{2,}\b(?!\.md)/;

export function checkLinks(): string[] {
  const all = globSync(['**', '.ci/**'], {
    cwd: root,
    exclude: (name) => name === 'node_modules',
  }).filter((path) => !UNTRACKED.test(path));
  return all
    .filter((file) => file.endsWith('.md'))
    .flatMap((file) => [
      ...brokenLinks(file),
      ...(file === 'CHANGELOG.md' ? [] : missingPaths(textOf(file), all)).map(
        (path) => `${file}: there is no ${path}`,
      ),
    ]);
}

/**
 * The paths in backticks that are not among `all`. A word is a path if it starts with a top-level
 * folder, or if it stands alone and names a source file. It may leave out its first folders, as in
 * `api/dispatch.ts`.
 */
export function missingPaths(text: string, all: readonly string[]): string[] {
  const folders = new Set(all.flatMap((path) => /^[^/]+(?=\/)/.exec(path) ?? []));
  const startsAtRoot = (word: string): boolean => folders.has(/^[^/]+(?=\/)/.exec(word)?.[0] ?? '');
  const exists = (path: string): boolean =>
    /[*{]/.test(path)
      ? all.some((each) => matchesGlob(each, path))
      : all.some((each) => each === path || each.endsWith(`/${path}`));
  return [...withoutCodeBlocks(text).matchAll(/`([^`]+)`/g)]
    .flatMap(([, code = '']) =>
      /^[\w-]+\/[\w./-]+\.tsx?$/.test(code) ? [code] : code.split(/\s+/).filter(startsAtRoot),
    )
    .map((path) => path.replace(/\/$|[:#].*/, ''))
    .filter((path) => !PLACEHOLDER.test(path) && !UNTRACKED.test(path) && !exists(path));
}

function brokenLinks(file: string): string[] {
  return [...withoutCodeBlocks(textOf(file)).matchAll(/\]\(([^)\s]+)\)/g)]
    .map(([, link = '']) => link)
    .filter((link) => !/^https?:/.test(link) && !leadsSomewhere(file, link))
    .map((link) => `${file}: ${link} leads nowhere`);
}

function withoutCodeBlocks(text: string): string {
  return text.replaceAll(/^ *```.*?^ *```/gms, '');
}

function leadsSomewhere(file: string, link: string): boolean {
  const [path = '', heading] = link.split('#');
  const target = path === '' ? file : normalize(join(dirname(file), path));
  if (!existsSync(join(root, target))) return false;
  return heading === undefined || !target.endsWith('.md') || headingsOf(target).includes(heading);
}

/** As GitHub names them. */
function headingsOf(file: string): string[] {
  return [...textOf(file).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\w\- ]/g, '')
      .replaceAll(' ', '-'),
  );
}

function textOf(file: string): string {
  return readFileSync(join(root, file), 'utf8');
}

if (import.meta.main) {
  const problems = checkLinks();
  for (const problem of problems) console.error(problem);
  process.exitCode = problems.length > 0 ? 1 : 0;
}
