/** What the `main.ts` and the data generators of the examples share. Their applications use none of it. */

export { odradekCommand } from './cluster.ts';
export { ExampleError } from './error.ts';
export { type Example, runExample } from './example.ts';
export { readLines, readRows, timeOf } from './files.ts';
export { compileJava } from './maven.ts';
export type { Program } from './program.ts';
export { Random } from './random.ts';
export type { Run } from './run.ts';
