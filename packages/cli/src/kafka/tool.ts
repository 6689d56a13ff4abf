/**
 * The common part of Kafka's tools: parsing options, printing help, and exiting with status 1 after
 * errors. Names, options and output are Kafka's, but the help texts are ours.
 */

import { PropertyError } from '@odradek/client/connection';
import { type OptionSpecs, type ParsedOptions, parseOptions } from '../command-line/arguments.ts';
import type { ConnectionChoice } from '../connecting/client.ts';
import type { Context } from '../process/context.ts';
import { UsageMistake } from '../process/failure.ts';
import { KAFKA_VERSION } from './version.ts';

type Tool = (args: readonly string[], context: Context) => Promise<number>;

interface ToolSpec<Specs extends OptionSpecs> {
  /** The name of the script without `.sh`. */
  readonly name: string;
  readonly purpose: string;
  readonly options: Specs;
  /** Whether there are positional arguments, such as the commands of kafka-cluster. */
  readonly positionals?: boolean;
  run(call: {
    readonly options: ParsedOptions<Specs>;
    readonly positionals: readonly string[];
    /** The raw arguments, for tools that depend on their order. */
    readonly args: readonly string[];
    readonly context: Context;
  }): Promise<number | void>;
}

/** Is printed on standard error. The exit status is 1. */
export class ToolFailure extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'ToolFailure';
  }
}

/** Invalid arguments. The help is printed after the message. */
export class ToolMistake extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'ToolMistake';
  }
}

/** An option with a value. `value` is the placeholder in the help. */
export const text = (value: string, description: string) => ({
  type: 'string' as const,
  value,
  description,
});

/** An option with a value that can be repeated. */
export const texts = (value: string, description: string) => ({
  ...text(value, description),
  multiple: true as const,
});

export const bootstrap = {
  'bootstrap-server': text('HOST:PORT', 'REQUIRED: bootstrap servers'),
  'command-config': text('FILE', '.properties file with client configs'),
} as const satisfies OptionSpecs;

const always = {
  help: { type: 'boolean', description: 'this text' },
  version: { type: 'boolean', description: 'print the version of Kafka that this tool follows' },
} as const satisfies OptionSpecs;

export function tool<const Specs extends OptionSpecs>(spec: ToolSpec<Specs>): Tool {
  return async (args, context) => {
    if (args.includes('--help')) {
      context.printError(help(spec.purpose, { ...spec.options, ...always }));
      return 0;
    }
    if (args.includes('--version')) {
      context.print(KAFKA_VERSION);
      return 0;
    }
    try {
      if (args.length === 0) throw new ToolMistake(spec.purpose);
      const { options, positionals } = parseOptions(args, spec.options, {
        help: `${spec.name}.sh --help`,
        allowPositionals: spec.positionals === true,
      });
      return (await spec.run({ options, positionals, args, context })) ?? 0;
    } catch (error) {
      if (error instanceof ToolMistake || error instanceof UsageMistake) {
        context.printError(error.message);
        context.printError(help(undefined, { ...spec.options, ...always }));
        return 1;
      }
      if (error instanceof ToolFailure || error instanceof PropertyError) {
        context.printError(error.message);
        return 1;
      }
      throw error;
    }
  };
}

/** Without arguments, the tool prints its help and succeeds. */
export function withHelpByDefault(given: Tool): Tool {
  return (args, context) => given(args.length === 0 ? ['--help'] : args, context);
}

/** Throws a `ToolMistake` with Kafka's message if one of the options is missing. */
export function requireOptions(
  options: Readonly<Record<string, unknown>>,
  names: readonly string[],
): void {
  for (const name of names) {
    if (options[name] === undefined) throw new ToolMistake(`Missing required argument "[${name}]"`);
  }
}

/** Throws a `ToolMistake` with Kafka's message if `name` is combined with one of `others`. */
export function refuseTogether(
  options: Readonly<Record<string, unknown>>,
  name: string,
  others: readonly string[],
): void {
  if (options[name] === undefined) return;
  for (const other of others) {
    if (options[other] !== undefined) {
      throw new ToolMistake(`Option "[${name}]" can't be used with option "[${other}]"`);
    }
  }
}

/** An integer, which may be negative. Throws a `ToolMistake` with Kafka's message. */
export function numberOption(name: string, text: string): number {
  if (/^[+-]?\d+$/.test(text)) return Number(text);
  throw new ToolMistake(`Cannot parse argument '${text}' of option ${name}`);
}

/** The file of `--command-config`. Prints a warning if the deprecated option is used instead. */
export function configFileOf<Name extends string>(
  options: { readonly [Key in Name | 'command-config']?: string | undefined },
  deprecated: Name,
  context: Context,
): string | undefined {
  const file = options[deprecated];
  if (file === undefined) return options['command-config'];
  context.print(
    `Option --${deprecated} has been deprecated and will be removed in a future version. ` +
      'Use --command-config instead.',
  );
  return file;
}

/** Kafka 4's tools have no default address. */
export function connectionOf(options: ConnectionChoice): ConnectionChoice {
  requireOptions({ ...options }, ['bootstrap-server']);
  return options;
}

function help(purpose: string | undefined, options: OptionSpecs): string {
  const rows = Object.entries(options).map(([name, { value, isValueOptional, description }]) => {
    if (value === undefined) return [`--${name}`, description] as const;
    const shown = isValueOptional === true ? `[${value}]` : `<${value}>`;
    return [`--${name} ${shown}`, description] as const;
  });
  const width = Math.max(...rows.map(([left]) => left.length));
  const lines = rows.map(([left, right]) => `${left.padEnd(width)}  ${right}`);
  const head = `${'Option'.padEnd(width)}  Description`;
  const rule = `${'------'.padEnd(width)}  -----------`;
  return [...(purpose === undefined ? [] : [purpose]), head, rule, ...lines].join('\n');
}
