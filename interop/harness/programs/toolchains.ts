/**
 * Finds the toolchains for the clients' programs, and prepares them once on each machine: Maven
 * downloads jars, pip installs packages, Go builds programs.
 *
 * A missing toolchain is not an error here. The caller gets a description, and decides.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { apacheLibsFolder, cacheFolder, fillOnce, fingerprint } from './cache.ts';
import { run, runOrThrow } from './command.ts';
import { apacheClassPath, compileJava, copyDependencies, prepareJava } from './java.ts';

/** Something that is ready to use, or the reason why not. */
export type Found<Thing> =
  { readonly ok: true; readonly value: Thing } | { readonly ok: false; readonly missing: string };

/**
 * Whether Go builds without optimizations, which is faster: on a new machine, an optimized build of
 * its standard library takes a minute.
 */
export const goBuild: { isQuick: boolean } = { isQuick: false };

export const INSTALL_TIMEOUT_MS = 600_000;
const peersFolder = join(import.meta.dirname, '../../peers');
const pythonVersionFile = join(import.meta.dirname, '../../../.python-version');

/** Java, its compiler and Apache Kafka's jars. The value is the class path. */
export const java = once(async (): Promise<Found<string>> => {
  for (const program of ['java', 'javac', 'mvn']) {
    if (!(await answers(program, '-version'))) return missing(`${program} is not installed`);
  }
  const version = (await run('java', ['-version'])).stderr;
  const major = Number(/version "(\d+)/.exec(version)?.[1] ?? 0);
  if (major < 25) return missing(`Java 25 or newer is needed, not ${major}`);
  return prepared('Apache Kafka’s jars', async () => {
    await prepareJava(version.split('\n')[0] ?? '');
    return apacheClassPath();
  });
});

/** A Python virtual environment with the Python clients and Prometheus's parser. */
export const python = once((): Promise<Found<string>> => {
  const peers = ['confluent-kafka', 'kafka-python', 'aiokafka'];
  const requirements = [...peers, '../operating/metrics'].map((peer) =>
    join(peersFolder, peer, 'requirements.txt'),
  );
  return pythonWith(requirements);
});

/** A virtual environment with the packages of these requirements files. */
export async function pythonWith(
  requirements: readonly string[],
  interpreter = `python${readFileSync(pythonVersionFile, 'utf8').trim()}`,
): Promise<Found<string>> {
  if (!(await answers(interpreter, '--version'))) return missing(`${interpreter} is not installed`);
  const folder = cacheFolder(`${basename(interpreter)}-${fingerprint(...requirements)}`);
  const program = join(folder, 'bin/python');
  return prepared('the Python clients', async () => {
    await fillOnce(folder, async () => {
      await runOrThrow(interpreter, ['-m', 'venv', folder], { timeoutMs: INSTALL_TIMEOUT_MS });
      const files = requirements.flatMap((file) => ['-r', file]);
      const args = ['-m', 'pip', 'install', '-q', '--disable-pip-version-check', ...files];
      await runOrThrow(program, args, { timeoutMs: INSTALL_TIMEOUT_MS });
    });
    return program;
  });
}

/** Builds a package of the Go module in a folder. The value is the executable. */
export function goProgram(folder: string, packagePath = '.'): Promise<Found<string>> {
  // A package may import the one at the root of its module.
  const sources = new Set([...goSources(folder), ...goSources(join(folder, packagePath))]);
  return goBuilt(folder, `go-${fingerprint(...sources, join(folder, 'go.mod'))}`, (program) => [
    ...['build', '-o', program, packagePath],
  ]);
}

/** Builds the tests of a dependency of the Go module in a folder. */
export function goTests(folder: string, packageName: string): Promise<Found<string>> {
  return goBuilt(folder, `go-tests-${fingerprint(join(folder, 'go.mod'))}`, (program) => [
    ...['test', '-c', '-o', program, packageName],
  ]);
}

/** The folder with the sources of a Go package. */
export async function goSourceFolder(folder: string, packageName: string): Promise<string> {
  const args = ['list', '-f', '{{.Dir}}', packageName];
  return (await runOrThrow('go', args, { cwd: folder })).stdout.trim();
}

async function goBuilt(
  folder: string,
  name: string,
  args: (program: string) => readonly string[],
): Promise<Found<string>> {
  if (!(await answers('go', 'version'))) return missing('go is not installed');
  const kept = cacheFolder(goBuild.isQuick ? `${name}-quick` : name);
  const flags = goBuild.isQuick ? ['-gcflags=all=-N -l'] : [];
  const program = join(kept, 'program');
  return prepared('a Go program', async () => {
    await fillOnce(kept, async () => {
      const [verb = '', ...rest] = args(program);
      const all = [verb, ...flags, ...rest];
      await runOrThrow('go', all, { cwd: folder, timeoutMs: INSTALL_TIMEOUT_MS });
    });
    return program;
  });
}

function goSources(folder: string): readonly string[] {
  const names = readdirSync(folder).filter((name) => name.endsWith('.go'));
  return names.sort().map((name) => join(folder, name));
}

/** The Node that runs this process. */
export async function thisNode(): Promise<Found<string>> {
  return { ok: true, value: process.execPath };
}

/** The jars of another pom in their own folder. The value is the class path. */
export async function jarsOf(pom: string, name: string): Promise<Found<string>> {
  const found = await java();
  if (!found.ok) return found;
  const folder = cacheFolder(`${name}-${fingerprint(pom)}`);
  return prepared(`the jars of ${name}`, async () => {
    await fillOnce(folder, () => copyDependencies(pom, folder));
    return join(folder, '*');
  });
}

/** Compiles Java sources. The value is the folder of the classes. */
export async function javaClasses(
  name: string,
  sources: readonly string[],
  classPath: string,
): Promise<Found<string>> {
  return prepared(`the classes of ${name}`, () => compileJava(name, sources, classPath));
}

/** The folder of Apache Kafka's jars. */
export function apacheLibs(): string {
  return apacheLibsFolder();
}

/** Turns a failed preparation into the reason why something is missing. */
export async function prepared(
  what: string,
  prepare: () => Promise<string>,
): Promise<Found<string>> {
  try {
    return { ok: true, value: await prepare() };
  } catch (error) {
    return missing(`${what} could not be had: ${error instanceof Error ? error.message : error}`);
  }
}

async function answers(program: string, flag: string): Promise<boolean> {
  return (await run(program, [flag], { timeoutMs: 30_000 })).status === 0;
}

function missing(why: string): Found<never> {
  return { ok: false, missing: why };
}

function once<Value>(make: () => Promise<Value>): () => Promise<Value> {
  let made: Promise<Value> | undefined;
  return () => {
    made ??= make();
    return made;
  };
}
