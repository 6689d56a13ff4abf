/** Reads resource files and folders of them, and refuses them as a whole for any mistake. */
import { readdirSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { CommandFailure } from '../../process/failure.ts';
import { readText } from '../../process/read-text.ts';
import { parseYaml, YamlError } from '../../process/yaml.ts';
import { readAcls } from './acls.ts';
import { Fields, type FileReading } from './fields.ts';
import { readQuotas } from './quotas.ts';
import {
  type Declared,
  type Resources,
  readConnectors,
  readLinks,
  readSchemas,
  readTopics,
  readUsers,
  readViews,
} from './resources.ts';

const sections = ['topics', 'users', 'acls', 'quotas', 'schemas', 'views', 'connectors', 'links'];

/** An empty file may be one whose writing failed, so it is refused if anything may be deleted. */
export function readResources(
  paths: readonly string[],
  { mayDelete }: { readonly mayDelete: boolean },
): Resources {
  const mistakes: string[] = [];
  const files = paths.flatMap((path) => {
    const found = filesIn(path, new Set());
    if (found.length === 0) mistakes.push(`${path} has no .yaml or .yml file`);
    return found;
  });
  const read = files.map((file) => ({ file, documents: documentsOf({ file, mistakes }) }));
  const empty = read.filter(({ documents }) => documents?.length === 0);
  if (mayDelete || empty.length === files.length)
    for (const { file } of empty)
      mistakes.push(`${file} is empty: expected ${sections.join(', ')}`);
  const documents = read.flatMap((each) => each.documents ?? []);
  const all = <Each extends Declared>(what: string, readKind: (document: Fields) => Each[]) => {
    const byName = new Map<string, Each>();
    for (const each of documents.flatMap(readKind)) {
      const earlier = byName.get(each.name);
      if (earlier === undefined) byName.set(each.name, each);
      // Roles overlap, and equal ACLs cannot contradict each other.
      else if (what !== 'ACL' && each.name !== '')
        mistakes.push(`${each.place}: ${what} ${each.name} is also declared at ${earlier.place}`);
    }
    return [...byName.values()];
  };
  const resources = {
    topics: all('topic', readTopics),
    users: all('user', readUsers),
    acls: all('ACL', readAcls),
    quotas: all('the quota of', readQuotas),
    schemas: all('subject', readSchemas),
    views: all('view', readViews),
    connectors: all('connector', readConnectors),
    links: all('link', readLinks),
  };
  if (mistakes.length === 0) return resources;
  const sorted = [...new Set(mistakes)].sort(new Intl.Collator('en', { numeric: true }).compare);
  throw new CommandFailure(
    ['the files are invalid, and nothing was changed:', ...sorted].join('\n'),
  );
}

/** Hidden names are left out: Kubernetes keeps a second copy of a mounted file in `..data`. */
function filesIn(path: string, visited: Set<string>): string[] {
  if (!isFolder(path)) return [path];
  if (visited.has(realpathSync(path))) return [];
  visited.add(realpathSync(path));
  return readdirSync(path)
    .filter((name) => !name.startsWith('.'))
    .sort()
    .map((name) => join(path, name))
    .filter((each) => /\.ya?ml$/i.test(each) || isFolder(each))
    .flatMap((each) => filesIn(each, visited));
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** `undefined` after a mistake. */
function documentsOf(reading: FileReading): Fields[] | undefined {
  try {
    return parseYaml(readText(reading.file))
      .filter(({ type }) => type !== 'empty')
      .map((node) => {
        // As in Compose files, keys with `x-` hold anchors.
        const keys = node.type === 'mapping' ? [...node.entries.keys()] : [];
        const own = keys.filter((key) => key.startsWith('x-'));
        return new Fields(reading, node, 'the file', [...sections, ...own]);
      });
  } catch (error) {
    if (error instanceof YamlError)
      reading.mistakes.push(`${reading.file}:${error.line}: ${error.message}`);
    else if (error instanceof CommandFailure) reading.mistakes.push(error.message);
    else throw error;
    return undefined;
  }
}
