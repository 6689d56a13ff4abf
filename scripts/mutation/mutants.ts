/** Makes the mutants of an area, and names them so that the names outlast moved lines. */
import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../run.ts';
import { type Area, sourcesOf } from './area.ts';
import { isMessage } from './messages.ts';
import { runStryker, type StrykerMutant } from './stryker.ts';

export interface Mutant {
  readonly id: number;
  /** Relative to the area's folder. */
  readonly file: string;
  readonly line: number;
  /** `file | text of the line | before → after`, with a number if that is not unique. */
  readonly key: string;
}

interface Mutated {
  readonly mutants: readonly Mutant[];
  /** JavaScript with all mutants in it, by the URL of its source. */
  readonly sources: Readonly<Record<string, string>>;
}

const EXCERPT_LENGTH_MAX = 70;

export async function mutate(area: Area): Promise<Mutated> {
  const pathOf = (file: string): string => join(root, area.folder, file);
  const texts = new Map(sourcesOf(area).map((file) => [file, readFileSync(pathOf(file), 'utf8')]));
  // Stryker would skip all that stands before an `as`. Stripping types keeps every position.
  const { files, mutants } = await runStryker(
    Array.from(texts, ([name, text]) => ({ name, content: stripTypeScriptTypes(text) })),
    (path) => isMessage(path, area.messages ?? []),
  );
  const placed = mutants.filter(({ status }) => status !== 'Ignored');
  const sources = files.map(({ name, content }) => [pathToFileURL(pathOf(name)).href, content]);
  return { mutants: nameMutants(placed, texts), sources: Object.fromEntries(sources) };
}

export function nameMutants(
  mutants: readonly StrykerMutant[],
  texts: ReadonlyMap<string, string>,
): Mutant[] {
  const counts = new Map<string, number>();
  return mutants.map(({ id, fileName: file, location: { start, end }, replacement }) => {
    const lines = (texts.get(file) ?? '').split('\n').slice(start.line, end.line + 1);
    const before = [...lines.slice(0, -1), lines.at(-1)?.slice(0, end.column)].join('\n');
    const change = `${excerpt(before.slice(start.column))} → ${excerpt(replacement)}`;
    const name = `${file} | ${lines[0]?.trim()} | ${change}`;
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    const key = count === 1 ? name : `${name} | ${count}`;
    return { id: Number(id), file, line: start.line + 1, key };
  });
}

function excerpt(code: string): string {
  const text = code.replaceAll(/\s+/g, ' ').replaceAll('"', "'");
  if (text.length <= EXCERPT_LENGTH_MAX) return text;
  return `${text.slice(0, EXCERPT_LENGTH_MAX / 2)}…${text.slice(-EXCERPT_LENGTH_MAX / 2)}`;
}
