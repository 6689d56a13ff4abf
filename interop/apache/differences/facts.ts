/** What a release of Apache Kafka defines, as named values, and the differences between two releases. */
import { join } from 'node:path';
import { type KafkaField, readKafkaMessages } from '../../formats/java-messages/kafka-json.ts';
import { inParallel } from '../../harness/parallel.ts';
import { run, runOrThrow } from '../../harness/programs/command.ts';
import { toolClasses } from '../../harness/tool-command.ts';

export type Facts = ReadonlyMap<string, string>;
type Fact = readonly [name: string, value: string];

const java = ['-XX:TieredStopAtLevel=1', '-Dorg.slf4j.simpleLogger.defaultLogLevel=off'];

/** `jars` is a folder. */
export async function factsOf(jars: string): Promise<Facts> {
  const classPath = ['-cp', join(jars, '*')];
  const program = join(import.meta.dirname, 'ReleaseFacts.java');
  const { stdout } = await runOrThrow('java', [...java, ...classPath, program]);
  const printed = [...stdout.matchAll(/^(.+?)\t(.*)$/gm)].map(
    ([, name = '', value = '']): Fact => [name, value],
  );
  const facts = new Map([...messageFacts(jars), ...printed]);
  await inParallel(Object.entries(toolClasses), 2, async ([tool, mainClass]) => {
    const { stdout, stderr } = await run('java', [...java, ...classPath, mainClass, '--help']);
    for (const [name, value] of toolFacts(tool, stdout + stderr)) facts.set(name, value);
  });
  return facts;
}

function* messageFacts(jars: string): Generator<Fact> {
  for (const { name, validVersions, fields, commonStructs = [] } of readKafkaMessages(jars)) {
    yield [`message ${name}`, `versions ${validVersions}`];
    yield* fieldFacts(name, fields);
    for (const struct of commonStructs) yield* fieldFacts(`${name}.${struct.name}`, struct.fields);
  }
}

function* fieldFacts(parent: string, fields: readonly KafkaField[]): Generator<Fact> {
  for (const { name, type, versions, taggedVersions, fields: inner = [] } of fields) {
    yield [`message ${parent}.${name}`, `${type}, versions ${versions ?? taggedVersions}`];
    yield* fieldFacts(`${parent}.${name}`, inner);
  }
}

/** The options and subcommands in a tool's help. */
export function toolFacts(tool: string, help: string): Fact[] {
  if (help.includes('Could not find or load main class'))
    return [[`tool ${tool}`, 'has another class']];
  const options = help
    .matchAll(/^ {0,2}(?:-\w(?: \S+)?, )?(--\w[\w-]*)/gm)
    .map(([, option]) => option);
  const subcommands =
    /\{([\w,\s-]+)\}\s+\.\.\./.exec(help)?.[1]?.replaceAll(/\s/g, '').split(',') ?? [];
  return [...options, ...subcommands].map((word) => [`tool ${tool} ${word}`, '']);
}

/** One line for each fact that is new (`+`), gone (`-`) or changed (`~`), by name. */
export function differences(from: Facts, to: Facts): string[] {
  const names = [...new Set([...from.keys(), ...to.keys()])].sort();
  return names.flatMap((name) => {
    const [before, after] = [from.get(name), to.get(name)];
    if (before === after) return [];
    if (before !== undefined && after !== undefined) return `~ ${name}: ${before} → ${after}`;
    const value = before ?? after;
    return `${before === undefined ? '+' : '-'} ${name}${value === '' ? '' : `: ${value}`}`;
  });
}
