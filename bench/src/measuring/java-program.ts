/** Compiles and runs the Java programs in `bench/java`. */
import { join } from 'node:path';
import { apacheClassPath, java, javaClasses, runOrThrow } from '@odradek/interop';
import type { BenchRun } from './bench-run.ts';

const TIMEOUT_MS = 300_000;

/** Runs the program with these arguments, and returns the last line of its output. */
type JavaProgram = (args: readonly string[]) => Promise<string>;

interface JavaOptions {
  readonly skips: string;
  readonly flags: readonly string[];
}

/** Undefined without Java, which is recorded as skipped. */
export async function javaProgram(
  run: BenchRun,
  mainClass: string,
  options: JavaOptions,
): Promise<JavaProgram | undefined> {
  const flags = await javaArguments(run, mainClass, options);
  if (flags === undefined) return undefined;
  return async (args) => {
    const { stdout } = await runOrThrow('java', [...flags, ...args], { timeoutMs: TIMEOUT_MS });
    return stdout.trim().split('\n').at(-1) ?? '';
  };
}

/** The arguments of `java` up to the main class, for a caller that starts the process itself. */
export async function javaArguments(
  run: BenchRun,
  mainClass: string,
  options: JavaOptions,
): Promise<string[] | undefined> {
  const found = await java();
  if (!found.ok) {
    run.skip(options.skips, found.missing);
    return undefined;
  }
  const jars = await apacheClassPath();
  const source = join(import.meta.dirname, `../../java/${mainClass}.java`);
  const classes = await javaClasses(`bench-${mainClass}`, [source], jars);
  if (!classes.ok) {
    run.skip(options.skips, classes.missing);
    return undefined;
  }
  // The clients' log messages would take more time than some of the loads.
  const quiet = '-Dorg.slf4j.simpleLogger.defaultLogLevel=error';
  return [
    ...options.flags,
    '-XX:+UseSerialGC',
    quiet,
    '-cp',
    `${classes.value}:${jars}`,
    mainClass,
  ];
}
