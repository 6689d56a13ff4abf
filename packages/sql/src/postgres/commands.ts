/** Tells the statements that concern the session from those that need the engine. */

import { TokenReader } from '../model/token-reader.ts';
import { type Copy, readCopy } from './copy.ts';
import { type CursorCommand, readCursorCommand } from './cursor-commands.ts';
import { isSetting } from './settings.ts';

/** `undefined` gives a setting the value that it had at the start. */
export type Assignment = readonly [name: string, value: string | undefined];

export type SessionCommand =
  | { readonly type: 'begin'; readonly assignments: readonly Assignment[] }
  | { readonly type: 'commit' | 'rollback'; readonly isChained: boolean }
  | { readonly type: 'savepoint' | 'release' | 'rollbackTo'; readonly name: string }
  | {
      readonly type: 'set';
      readonly tag: 'SET' | 'RESET';
      readonly scope: 'session' | 'local';
      readonly assignments: readonly Assignment[];
    }
  | { readonly type: 'resetAll' };

export type Command =
  | SessionCommand
  | CursorCommand
  | { readonly type: 'empty' }
  /** A `declaration` changes the catalog, and an `insert` a topic. They return no rows. */
  | { readonly type: 'query' | 'declaration' | 'insert'; readonly text: string }
  | ({ readonly type: 'copy' } & Copy)
  /** Without a name, all. */
  | { readonly type: 'show' | 'deallocate'; readonly name: string | undefined }
  | { readonly type: 'discardAll' | 'closeAll' }
  /** It removes what a session never has here. */
  | { readonly type: 'nothing'; readonly tag: string };

/** `text` is one statement, without its semicolon. */
export function commandOf(text: string): Command {
  const words = new TokenReader(text);
  if (words.isAtEnd) return { type: 'empty' };
  if (words.take('create', 'alter', 'drop')) return { type: 'declaration', text };
  if (words.take('insert')) return { type: 'insert', text };
  const command = readTransaction(words) ?? readOther(words) ?? readCursorCommand(words);
  if (command === undefined) return { type: 'query', text };
  words.end();
  return command;
}

/** It takes effect at once, and nothing can undo it. */
export function isChange({ type }: Command): boolean {
  return type === 'declaration' || type === 'insert';
}

function readTransaction(words: TokenReader): Command | undefined {
  if (words.take('begin', 'start transaction')) {
    words.take('work', 'transaction');
    return { type: 'begin', assignments: readModes(words, '') };
  }
  if (words.take('savepoint')) return { type: 'savepoint', name: words.name() };
  if (words.take('release savepoint', 'release')) return { type: 'release', name: words.name() };
  const verb = words.take('commit', 'end', 'rollback', 'abort');
  if (verb === undefined) return undefined;
  words.take('work', 'transaction');
  if (verb === 'rollback' && words.take('to savepoint', 'to')) {
    return { type: 'rollbackTo', name: words.name() };
  }
  const isChained = words.take('and chain', 'and no chain') === 'and chain';
  return { type: verb === 'commit' || verb === 'end' ? 'commit' : 'rollback', isChained };
}

function readOther(words: TokenReader): Command | undefined {
  if (words.take('set')) return readSet(words);
  if (words.take('reset all')) return { type: 'resetAll' };
  if (words.take('reset')) {
    const assignments = [[readSettingName(words), undefined] as const];
    return { type: 'set', tag: 'RESET', scope: 'session', assignments };
  }
  if (words.take('show')) return readShow(words);
  if (words.take('deallocate prepare', 'deallocate')) {
    return { type: 'deallocate', name: words.take('all') ? undefined : words.name() };
  }
  if (words.take('discard all')) return { type: 'discardAll' };
  if (words.take('close all')) return { type: 'closeAll' };
  if (words.take('unlisten *')) return { type: 'nothing', tag: 'UNLISTEN' };
  if (words.take('discard')) {
    const what = words.expect('plans', 'sequences', 'temp', 'temporary');
    return { type: 'nothing', tag: `DISCARD ${what.toUpperCase()}` };
  }
  return words.take('copy') && { type: 'copy', ...readCopy(words) };
}

/** The engine has `SHOW TABLES`, `SHOW VIEWS`, `SHOW CREATE`, and `SHOW` with the name of a table. */
function readShow(words: TokenReader): Command | undefined {
  if (words.take('all')) return words.isAtEnd ? { type: 'show', name: undefined } : undefined;
  const name = readSettingName(words);
  return words.isAtEnd && isSetting(name) ? { type: 'show', name } : undefined;
}

function readSet(words: TokenReader): Command {
  const set = { type: 'set', tag: 'SET' } as const;
  if (words.take('session characteristics as transaction')) {
    return { ...set, scope: 'session', assignments: readModes(words, 'default_') };
  }
  if (words.take('transaction'))
    return { ...set, scope: 'local', assignments: readModes(words, '') };
  const scope = words.follows('session authorization')
    ? 'session'
    : (words.take('session', 'local') ?? 'session');
  const name = readSettingName(words);
  words.take('to', '=');
  if (words.take('default', 'local')) return { ...set, scope, assignments: [[name, undefined]] };
  const values = [words.value()];
  while (words.take(',')) values.push(words.value());
  return { ...set, scope, assignments: [[name, values.join(', ')]] };
}

function readSettingName(words: TokenReader): string {
  if (words.take('time zone')) return 'TimeZone';
  if (words.take('transaction isolation level')) return 'transaction_isolation';
  if (words.take('session authorization')) return 'session_authorization';
  if (words.take('names')) return 'client_encoding';
  if (words.take('schema')) return 'search_path';
  return words.value();
}

function readModes(words: TokenReader, prefix: '' | 'default_'): Assignment[] {
  const assignments: Assignment[] = [];
  while (!words.isAtEnd) {
    const mode = words.expect(
      ...(['isolation level', 'read only', 'read write', 'deferrable', 'not deferrable'] as const),
    );
    if (mode === 'isolation level') {
      const levels = ['read committed', 'read uncommitted', 'repeatable read', 'serializable'];
      assignments.push([`${prefix}transaction_isolation`, words.expect(...levels)]);
    } else if (mode === 'read only' || mode === 'read write') {
      assignments.push([`${prefix}transaction_read_only`, mode === 'read only' ? 'on' : 'off']);
    }
    words.take(',');
  }
  return assignments;
}
