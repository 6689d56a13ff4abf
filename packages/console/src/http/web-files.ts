/**
 * The files that a browser loads. Run from the sources, this module compiles them. In the bundle and
 * in the published package, `scripts/console-files.ts` has replaced it with its result.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { rolldown } from 'rolldown';

const web = join(import.meta.dirname, '../../web');

export async function webFiles(): Promise<Record<string, string>> {
  await using build = await rolldown({
    input: join(web, 'main.tsx'),
    tsconfig: join(web, 'tsconfig.json'),
  });
  const { output } = await build.generate({ format: 'esm', minify: true });
  const read = (...path: string[]): string => readFileSync(join(web, ...path), 'utf8');
  return {
    'index.html': read('index.html'),
    'icon.svg': read('icon.svg'),
    'console.js': output[0].code,
    'console.css': readdirSync(join(web, 'styles'))
      .sort()
      .map((name) => read('styles', name))
      .join(''),
    'licenses.txt': ['preact', 'diff']
      .map(
        (name) =>
          `${name}\n\n${readFileSync(new URL('LICENSE', import.meta.resolve(`${name}/package.json`)))}`,
      )
      .join('\n'),
  };
}
