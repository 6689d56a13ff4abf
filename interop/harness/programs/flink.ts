/** Apache Flink's jars, which Maven downloads once. */
import { basename, dirname, join } from 'node:path';
import { classPathOf } from './java.ts';
import { type Found, jarsOf, javaClasses } from './toolchains.ts';

/** Compiles sources against the jars of a pom, by default Flink CEP. The value is the class path to run them with. */
export async function flinkProgram(
  name: string,
  sources: readonly string[],
  pom: string = join(import.meta.dirname, '../../processing/flink-cep/pom.xml'),
): Promise<Found<string>> {
  const jars = await jarsOf(pom, basename(dirname(pom)));
  if (!jars.ok) return jars;
  const classes = await javaClasses(name, sources, jars.value);
  return classes.ok ? { ok: true, value: classPathOf(jars.value, classes.value) } : classes;
}
