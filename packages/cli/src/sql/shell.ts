/** Runs the statements that somebody types. Ctrl-C cancels a query or an input, and not the shell. */
import { dirname, join } from 'node:path';
import { createInterface, type Interface } from 'node:readline/promises';
import { quotedName, SqlError, statementsOf, tokensOf } from '@odradek/sql';
import type { Context } from '../process/context.ts';
import { CommandFailure, tellFailure } from '../process/failure.ts';
import { profilesFile } from '../profiles/profiles.ts';
import { Completer } from './completer.ts';
import { ENTRIES_MAX, History } from './history.ts';
import { adviceFor, runScript, type ScriptOptions } from './script.ts';

interface Terminal {
  readonly input: NodeJS.ReadableStream;
  readonly output: NodeJS.WritableStream;
}

/** A whole input. */
interface Entry {
  readonly kind: 'script' | 'command';
  readonly text: string;
}

const HELP = `End a statement with a semicolon. Tab completes topics and columns, and Ctrl-C cancels.
  \\d        list the topics
  \\d TOPIC  list its columns
  \\?        this text
  \\q        quit, as does Ctrl-D`;

export async function runShell(
  options: ScriptOptions,
  context: Context,
  terminal: Terminal,
  completer = new Completer(options.client),
): Promise<void> {
  const { client, signal } = options;
  const tables = await client.tables(signal).catch((error: unknown) => {
    throw error instanceof SqlError
      ? new CommandFailure(error.message, adviceFor(error, client))
      : error;
  });
  context.printError(`Connected to ${client.url}. Topics: ${tables.length}. For help, type \\?`);
  await new Shell(options, context, terminal, completer).run();
}

class Shell {
  readonly #options: ScriptOptions;
  readonly #context: Context;
  readonly #terminal: Terminal;
  readonly #readline: Interface;
  readonly #completer: Completer;
  readonly #history: History;
  /** Readline's own list, which would get each line of a statement by itself. */
  #recalled: string[] = [];
  /** What was typed or pasted, and has not run yet. */
  readonly #entries: Entry[] = [];
  #onInput: (() => void) | undefined;
  /** The lines of a statement that has not ended. */
  #begun = '';
  #running: AbortController | undefined;
  #isClosed = false;

  constructor(options: ScriptOptions, context: Context, terminal: Terminal, completer: Completer) {
    this.#options = options;
    this.#context = context;
    this.#terminal = terminal;
    this.#completer = completer;
    this.#history = new History(join(dirname(profilesFile()), 'sql-history'), (message) =>
      context.printError(`odradek: ${message}`),
    );
    this.#readline = createInterface({
      ...terminal,
      terminal: true,
      history: [...this.#history.entries],
      historySize: ENTRIES_MAX,
      signal: options.signal,
      completer: (before: string) =>
        this.#completer.complete(this.#begun + before, this.#readline.line.slice(before.length)),
    })
      .on('history', (recalled) => {
        this.#recalled = recalled;
      })
      .on('SIGINT', () => this.#cancel())
      .on('line', (line) => this.#take(line))
      .on('close', () => {
        this.#isClosed = true;
        this.#onInput?.();
      });
  }

  async run(): Promise<void> {
    try {
      for (let entry = await this.#next(); entry !== undefined; entry = await this.#next()) {
        if (entry.kind === 'script') await this.#runScript(entry.text);
        else if (/^(\\q|quit|exit)$/i.test(entry.text)) return;
        else await this.#runCommand(entry.text);
      }
      this.#terminal.output.write('\n');
      if (this.#begun !== '')
        this.#context.printError('odradek: the last statement has no semicolon, and was not run');
    } finally {
      this.#readline.close();
      this.#completer.forget();
    }
  }

  /** `undefined` at the end of the input. */
  async #next(): Promise<Entry | undefined> {
    if (this.#entries.length === 0 && !this.#isClosed) {
      this.#prompt();
      await new Promise<void>((resolve) => {
        this.#onInput = resolve;
      });
    }
    return this.#options.signal.aborted ? undefined : this.#entries.shift();
  }

  #prompt(): void {
    this.#readline.setPrompt(this.#begun === '' ? 'sql> ' : '...> ');
    this.#readline.prompt(true);
  }

  #take(line: string): void {
    const entry = this.#entryEndedBy(line);
    if (entry !== undefined) {
      this.#history.add(entry.text);
      this.#entries.push(entry);
      this.#onInput?.();
    } else if (this.#running === undefined && this.#entries.length === 0) this.#prompt();
    this.#recalled.splice(0, Infinity, ...this.#history.entries);
  }

  #entryEndedBy(line: string): Entry | undefined {
    const isInQuotes = tokensOf(this.#begun).at(-1)?.kind === 'unclosed';
    const isWord = this.#begun === '' && /^\s*(help|quit|exit)[\s;]*$/i.test(line);
    if (isWord || (/^\s*\\/.test(line) && !isInQuotes))
      return { kind: 'command', text: line.replace(/[\s;]+$/, '').trim() };
    const text = this.#begun + line;
    const last = tokensOf(text).at(-1);
    this.#begun = last === undefined || last.text === ';' ? '' : `${text}\n`;
    const isWhole = this.#begun === '' && statementsOf(text).length > 0;
    return isWhole ? { kind: 'script', text } : undefined;
  }

  async #runCommand(command: string): Promise<void> {
    if (/^\\dt?$/.test(command)) return this.#runScript('SHOW TABLES');
    const topic = /^\\d\s+(.+)/.exec(command)?.[1];
    if (topic !== undefined)
      return this.#runScript(`DESCRIBE ${/^[\w.-]+$/.test(topic) ? quotedName(topic) : topic}`);
    const isHelp = /^(\\\?|help)$/i.test(command);
    this.#context.printError(
      isHelp ? HELP : `odradek: ${command} is no command. Type \\? for help.`,
    );
  }

  async #runScript(script: string): Promise<void> {
    this.#completer.forget();
    const running = (this.#running = new AbortController());
    const signal = AbortSignal.any([running.signal, this.#options.signal]);
    // The window may have got another size.
    const terminalWidth = this.#options.terminalWidth && process.stdout.columns;
    try {
      await runScript(script, { ...this.#options, signal, terminalWidth }, this.#context);
    } catch (error) {
      if (signal.aborted) this.#context.printError('Cancelled.');
      else tellFailure(error, this.#context);
      // What was pasted after it may rely on it.
      if (this.#entries.splice(0).length > 0)
        this.#context.printError('What was typed after it has not run. It is in the history.');
    } finally {
      this.#running = undefined;
    }
  }

  #cancel(): void {
    if (this.#running !== undefined) return this.#running.abort();
    this.#begun = '';
    this.#readline.write(null, { ctrl: true, name: 'e' });
    this.#readline.write(null, { ctrl: true, name: 'u' });
    this.#terminal.output.write('^C\n');
    this.#prompt();
  }
}
