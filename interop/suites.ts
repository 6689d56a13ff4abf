/** Finds the suites. Each is loaded by itself, since together they load all clients and packages. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Suite } from './harness/suite.ts';

/** The folders of the suites, with their titles. */
export const subjects: Readonly<Record<string, string>> = {
  clients: 'Clients',
  apache: 'Apache Kafka’s tools, tests and nodes',
  formats: 'Formats and settings',
  faults: 'Faults and long runs',
  access: 'Security',
  operating: 'Operating a cluster',
  processing: 'Streams and SQL',
  connect: 'Connect',
  distribution: 'Packages, images and the site',
};

/** From the name of each suite to its folder below `interop`, such as `clients/smoke`. */
export const suiteFolders: ReadonlyMap<string, string> = new Map(
  globSync('*/*/suite.ts', { cwd: import.meta.dirname })
    .toSorted()
    .map((file) => [basename(dirname(file)), dirname(file).replaceAll('\\', '/')]),
);

export async function loadSuite(name: string): Promise<Suite> {
  const file = join(import.meta.dirname, suiteFolders.get(name) ?? name, 'suite.ts');
  const exported: Record<string, Suite> = await import(pathToFileURL(file).href);
  const suite = Object.values(exported).find((each) => each.name === name);
  return suite ?? assert.fail(`${file} exports no suite with the name of its folder`);
}

export function loadSuites(): Promise<Suite[]> {
  return Promise.all(Array.from(suiteFolders.keys(), loadSuite));
}
