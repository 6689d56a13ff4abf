/**
 * Apache Kafka's jars, which Maven downloads once, and functions to run Java with them.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import {
  APACHE_VERSION,
  apacheLibsFolder,
  cacheFolder,
  exclusively,
  fillOnce,
  fingerprint,
} from './cache.ts';
import { archiveClasses, archiveFlags } from './class-archive.ts';
import { type CommandResult, runOrThrow } from './command.ts';
import { type TurnOptions, takeTurn } from './java-session.ts';

const pom = join(import.meta.dirname, '../apache-kafka/pom.xml');
const session = join(import.meta.dirname, '../apache-kafka/JavaSession.java');

/** One garbage collector thread, and only the fast compiler. */
const shortLived = ['-Xmx384m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];

/** Downloads the jars if necessary, and returns the class path. */
export async function apacheClassPath(): Promise<string> {
  const libs = apacheLibsFolder();
  await fillOnce(libs, () => copyDependencies(pom, libs));
  return join(libs, '*');
}

/** Downloads the same jars of any release if necessary, and returns their folder. */
export async function jarsOfRelease(version: string): Promise<string> {
  if (version === APACHE_VERSION) return dirname(await apacheClassPath());
  const jars = cacheFolder(`apache-kafka-${version}`);
  await fillOnce(jars, () => {
    const other = join(jars, 'pom.xml');
    writeFileSync(other, readFileSync(pom, 'utf8').replaceAll(APACHE_VERSION, version));
    return copyDependencies(other, jars);
  });
  return jars;
}

/** Creates the class archive, which speeds up later starts. */
export async function prepareJava(version: string): Promise<void> {
  await archiveClasses(shortLived, await apacheClassPath(), version);
}

/** Flags for a fast start of short-lived programs. */
export function quickJava(): readonly string[] {
  return [...shortLived, ...archiveFlags()];
}

/** Adds our classes and others to the jars. The jars come first, because of `class-archive.ts`. */
export function classPathOf(jars: string, ...others: readonly string[]): string {
  return [jars, ...others].join(delimiter);
}

/** Lets Maven copy all dependencies of a pom to a folder. */
export async function copyDependencies(pomFile: string, folder: string): Promise<void> {
  mkdirSync(folder, { recursive: true });
  const args = ['-q', '-B', '-f', pomFile, 'dependency:copy-dependencies'];
  const env = { MAVEN_OPTS: `${process.env['MAVEN_OPTS'] ?? ''} ${shortLived.join(' ')}` };
  // Maven does not lock its local repository, so only one runs at a time.
  await exclusively(cacheFolder('maven'), () =>
    runOrThrow('mvn', [...args, `-DoutputDirectory=${folder}`], { env, timeoutMs: 600_000 }),
  );
}

/** The arguments for a separate JVM, for programs that are killed or run in the background. */
export async function javaArguments(
  mainClass: string,
  args: readonly string[],
  classes?: string,
): Promise<readonly string[]> {
  const logging = '-Dorg.slf4j.simpleLogger.defaultLogLevel=error';
  const jars = await apacheClassPath();
  const classPath = classes === undefined ? jars : classPathOf(jars, classes);
  return [...quickJava(), logging, '-cp', classPath, mainClass, ...args];
}

interface JavaOptions extends TurnOptions {
  /** Further folders and jars. */
  readonly classes?: readonly string[];
  readonly flags?: readonly string[];
  /** `nothing` if the output is compared, because log lines would disturb. */
  readonly logs?: 'errors' | 'nothing';
}

/** Runs a main class to its end, in a shared JVM. */
export async function runJava(
  mainClass: string,
  args: readonly string[],
  options: JavaOptions = {},
): Promise<CommandResult> {
  const usual = await apacheClassPath();
  const classes = [await compileJava('session', [session], usual), ...(options.classes ?? [])];
  const level = options.logs === 'nothing' ? 'off' : 'error';
  const flags = [
    ...[...quickJava(), ...(options.flags ?? [])],
    // The tools print local times, which must not depend on the machine.
    ...['-Duser.timezone=UTC', `-Dorg.slf4j.simpleLogger.defaultLogLevel=${level}`],
    ...['-cp', classPathOf(usual, ...classes)],
  ];
  return takeTurn(flags, [mainClass, ...args], options);
}

/** Compiles sources once for each release of Apache Kafka, and returns the folder of their classes. */
export async function compileJava(
  name: string,
  sources: readonly string[],
  classPath: string,
): Promise<string> {
  const folder = cacheFolder(`${name}-${fingerprint(pom, ...sources)}`);
  await fillOnce(folder, async () => {
    const args = ['-nowarn', '-proc:none', '-d', folder, '-cp', classPath, ...sources];
    await runOrThrow('javac', args);
  });
  return folder;
}
