/** Loads mutated sources in place of the files, and a test file anew for each of its tests. */
import { readFileSync } from 'node:fs';
import { registerHooks, stripTypeScriptTypes } from 'node:module';
import { pathToFileURL } from 'node:url';
import { withProbe } from './probe.ts';
import type { Setup } from './protocol.ts';

const harnessUrl = new URL('harness.ts', import.meta.url).href;
let loadCount = 0;

export function installLoader({ sources }: Setup, options: { countsHits: boolean }): void {
  const testSources = new Map<string, string>();
  const sourceOf = (url: string): string | undefined => {
    const mutated = sources[url];
    if (mutated !== undefined) return withProbe(mutated, options);
    const [file = '', load] = url.split('?load=');
    if (load === undefined) return undefined;
    const source =
      testSources.get(file) ?? stripTypeScriptTypes(readFileSync(new URL(file), 'utf8'));
    testSources.set(file, source);
    return source;
  };
  registerHooks({
    resolve: (specifier, context, next) =>
      next(specifier === 'node:test' ? harnessUrl : specifier, context),
    load(url, context, next) {
      const source = sourceOf(url);
      if (source === undefined) return next(url, context);
      return { format: 'module', source, shortCircuit: true };
    },
  });
}

/** The modules that it imports are loaded only once. */
export function importAnew(file: string): Promise<unknown> {
  return import(`${pathToFileURL(file).href}?load=${loadCount++}`);
}
