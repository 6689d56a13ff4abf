/** What is mutated, and which tests must notice. Each file in `areas/` exports one as `area`. */
import { globSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root } from '../run.ts';

export interface Area {
  /** Its sources are mutated, apart from tests and `testing/`. Relative to the repository. */
  readonly folder: string;
  /**
   * Patterns of test files, relative to the repository. Each test must pass when it runs alone. One
   * that polls with `eventually` is costly: it fails only at a time limit, and its process is replaced.
   */
  readonly tests: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /**
   * Functions, constants and properties whose strings are messages, and are not mutated. Those of
   * assertions and errors never are.
   */
  readonly messages?: readonly string[];
}

export const areasFolder: string = join(import.meta.dirname, 'areas');

export function areaNames(): string[] {
  return globSync('*.ts', { cwd: areasFolder })
    .map((file) => basename(file, '.ts'))
    .sort();
}

export async function loadArea(name: string): Promise<Area> {
  const { area }: { area: Area } = await import(`./areas/${name}.ts`);
  return area;
}

/** Relative to the area's folder. */
export function sourcesOf({ folder }: Area): string[] {
  return globSync('**/*.ts', { cwd: join(root, folder) })
    .filter((file) => !/\.test\.ts$|(^|\/)testing\//.test(file))
    .sort();
}

export function testFilesOf({ tests }: Area): string[] {
  return globSync([...tests], { cwd: root }).sort();
}
