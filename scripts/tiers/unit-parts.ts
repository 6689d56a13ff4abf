/**
 * Groups the test files into processes. The tests of a package share one, since to load the modules
 * takes longer than most of them.
 */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../run.ts';
import type { Part } from './part.ts';

/** An S3 connector without keys would otherwise ask the machine's metadata service for some. */
const env = { AWS_EC2_METADATA_DISABLED: 'true' };
/**
 * A file has a process of its own if it changes the working directory, if it mocks timers, or if a
 * comment asks for one. While timers are mocked, the servers of other files cannot clear their real
 * timers, which then keep the process alive.
 */
const NEEDS_OWN_PROCESS =
  /\bprocess\.chdir\(|\bmock\.timers\.enable\(|^\/\/ Runs in a process of its own/m;

export function testFiles(): string[] {
  return globSync('{packages,sim,scripts,interop,bench,examples}/**/*.test.ts', {
    cwd: root,
    exclude: (name) => name.includes('node_modules'),
  })
    .map((file) => file.replaceAll('\\', '/'))
    .toSorted();
}

export function unitParts(files: readonly string[] = testFiles()): Part[] {
  return Array.from(Map.groupBy(files, groupOf), ([group, own]) => ({
    name: `unit/${group}`,
    args: ['scripts/unit-process.ts', ...own],
    env,
    inputs: own,
  }));
}

/** Such as `packages/log`, `sim`, or the path of a file without its suffix. */
function groupOf(file: string): string {
  if (NEEDS_OWN_PROCESS.test(readFileSync(join(root, file), 'utf8')))
    return file.replace(/\.test\.ts$/, '');
  return /^(packages\/)?[^/]+/.exec(file)?.[0] ?? file;
}
