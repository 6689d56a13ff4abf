/**
 * Finds and runs a command: `odradek topics create …` is in `commands/topics/create.ts`, and
 * `odradek kafka topics …` is Kafka's tool `kafka-topics`.
 */
// Included in the bundle, which is in another folder.
import manifest from '../package.json' with { type: 'json' };
import { commands } from './command-list.ts';
import { KAFKA_VERSION } from './kafka/version.ts';
import type { Context } from './process/context.ts';
import { Interrupted } from './process/interruption.ts';
import { letYoungGenerationGrow } from './process/young-generation.ts';
import { tools } from './tool-list.ts';

/** The word with which `start` runs the processes of several nodes. It is not for users. */
const NODE_PROCESS = 'node-process';
/** The same for the processes of `streams run`. */
const STREAMS_INSTANCE = 'streams-instance';

/** Returns the exit status. Errors have been printed. */
export async function runCommand(args: readonly string[], context: Context): Promise<number> {
  try {
    return await context.interruption.cut(dispatch(args, context));
  } catch (error) {
    // Node's timers wrap the reason of their signal.
    if (
      error instanceof Interrupted ||
      (error instanceof Error && error.cause instanceof Interrupted)
    )
      return 130;
    const { tellFailure } = await import('./process/failure.ts');
    return tellFailure(error, context);
  }
}

async function dispatch(args: readonly string[], context: Context): Promise<number> {
  const [first, second] = args;
  if (first === 'kafka') return runTool(second, args.slice(2), context);
  if (first === undefined || first === 'help' || asksForHelp([first])) {
    return printHelp(overview(), context);
  }
  if (first === '--version') {
    context.print(version());
    return 0;
  }
  if (first === 'complete') return completeWords(args.slice(1), context);
  if (first === NODE_PROCESS && process.send !== undefined) {
    const { runNodeProcess } = await import('./starting/node-process.ts');
    return runNodeProcess(context);
  }
  if (first === STREAMS_INSTANCE && process.send !== undefined) {
    const { runInstanceProcess } = await import('./streams/instance-process.ts');
    letYoungGenerationGrow();
    return runInstanceProcess(args.slice(1), context);
  }
  const two = commands[`${first} ${second}`];
  const one = commands[first];
  const [summary, load] = two ?? one ?? [];
  const command = await load?.();
  // A node does this itself after its start.
  if (first !== 'start') letYoungGenerationGrow();
  if (command !== undefined) {
    const own = args.slice(two === undefined ? 1 : 2);
    if (asksForHelp(own)) return printHelp(`${summary}.\n\n${command.help}`, context);
    return command.run(own, context);
  }
  const group = overview(`${first} `);
  if (group !== '' && (second === undefined || asksForHelp([second]))) {
    context.print(group);
    return 0;
  }
  const { tellUnknownCommand } = await import('./unknown-command.ts');
  tellUnknownCommand(args, context);
  if (group !== '') context.printError(group);
  return 2;
}

function asksForHelp(args: readonly string[]): boolean {
  return args.includes('--help') || args.includes('-h');
}

async function printHelp(text: string, context: Context): Promise<number> {
  const { asCalled } = await import('./process/shell-words.ts');
  const { fitted } = await import('./process/output.ts');
  context.print(fitted(asCalled(text)));
  return 0;
}

/** Prints completions for shells, one in each line. */
async function completeWords(words: readonly string[], context: Context): Promise<number> {
  const { completions } = await import('./completion/complete.ts');
  for (const { word, about } of await completions(words, { commands, tools: Object.keys(tools) }))
    context.print(`${word}\t${about}`);
  return 0;
}

async function runTool(
  name: string | undefined,
  args: readonly string[],
  context: Context,
): Promise<number> {
  const load = name === undefined ? undefined : tools[name];
  if (load === undefined) {
    const { tellUnknownTool } = await import('./unknown-command.ts');
    tellUnknownTool(name, context);
    return 2;
  }
  const tool = await load();
  letYoungGenerationGrow();
  return tool(args, context);
}

/** All commands, or those that start with this word; empty if there are none. */
function overview(prefix = ''): string {
  const rows = Object.entries(commands).filter(([name]) => name.startsWith(prefix));
  if (rows.length === 0) return '';
  const width = Math.max(...rows.map(([name]) => name.length));
  const lines = rows.map(([name, [summary]]) => `  ${name.padEnd(width)}  ${summary}`);
  if (prefix !== '') return lines.join('\n');
  return [
    'Odradek: an event streaming platform for Apache Kafka clients.',
    '',
    'Usage: odradek COMMAND [options]',
    '',
    ...lines,
    '',
    'Help for a command: odradek COMMAND --help',
    'Kafka’s own tools: odradek kafka TOOL, or bin/kafka-TOOL.sh',
  ].join('\n');
}

function version(): string {
  return `odradek ${manifest.version} (Kafka protocol of ${KAFKA_VERSION})`;
}
