/**
 * The settings of a session, and its transaction. A transaction scopes settings and portals. With
 * `REPEATABLE READ`, it also keeps the offsets that it has read. Otherwise each query finds its own.
 */
import type { Snapshot } from '../model/session.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { type Assignment, type Command, isChange, type SessionCommand } from './commands.ts';
import { type SettingValues, settingValue, withSetting } from './settings.ts';

interface Values {
  /** What remains after a commit. */
  readonly session: SettingValues;
  /** With those of `SET LOCAL`. */
  readonly local: SettingValues;
}

interface Savepoint {
  /** `undefined` for the beginning of the transaction. */
  readonly name: string | undefined;
  readonly values: Values;
  readonly epoch: number;
}

const SAVEPOINTS_MAX = 1000;
const NAME_LENGTH_MAX = 255;

export class SessionState {
  readonly #initial: SettingValues;
  #values: Values;
  #savepoints: Savepoint[] = [];
  #status: 'idle' | 'inTransaction' | 'failed' = 'idle';
  #epoch = 0;
  #changeCount = 0;
  #snapshot: Snapshot = new Map();

  constructor(initial: SettingValues) {
    this.#initial = initial;
    this.#values = { session: initial, local: initial };
  }

  get status(): 'idle' | 'inTransaction' | 'failed' {
    return this.#status;
  }

  get settings(): SettingValues {
    return this.#values.local;
  }

  /** Counts transactions and savepoints, so that a rollback can tell the portals that came after them. */
  get epoch(): number {
    return this.#epoch;
  }

  /** The changes since the last commit, or since the client was last told that the session is idle. */
  get changeCount(): number {
    return this.#changeCount;
  }

  get snapshot(): Snapshot | undefined {
    const isRepeatable = settingValue(this.settings, 'transaction_isolation') === 'repeatable read';
    return isRepeatable && this.#status !== 'idle' ? this.#snapshot : undefined;
  }

  /** The first epoch that a rollback to this savepoint undoes, or one of the whole transaction. */
  epochOf(savepoint?: string): number {
    const index = savepoint === undefined ? 0 : this.#indexOf(savepoint);
    return this.#savepoints[index]?.epoch ?? Infinity;
  }

  /** Throws if the command cannot run now. */
  admit(command: Command): void {
    const { type } = command;
    if (
      this.#status === 'failed' &&
      !['commit', 'rollback', 'rollbackTo', 'empty'].includes(type)
    ) {
      throw new SqlError(
        sqlStates.failedTransaction,
        'A statement of this transaction has failed. End the transaction with ROLLBACK.',
      );
    }
    if (this.#status !== 'idle' && (isChange(command) || type === 'discardAll')) {
      throw new SqlError(
        sqlStates.inTransaction,
        'This statement cannot be rolled back, so it cannot run in a transaction. Turn on autocommit.',
      );
    }
    const isReadOnly = settingValue(this.settings, 'default_transaction_read_only') === 'on';
    if (isChange(command) && isReadOnly) {
      throw new SqlError(
        sqlStates.readOnly,
        'A read-only session cannot write topics, or change declarations or views.',
      );
    }
  }

  /** Returns the tag of the command's completion. */
  apply(command: SessionCommand): string {
    switch (command.type) {
      case 'begin': {
        const values = this.#assigned(command.assignments, 'local');
        if (this.#status === 'idle') this.#begin();
        this.#values = values;
        return 'BEGIN';
      }
      case 'commit':
      case 'rollback': {
        const isUndone = command.type === 'rollback' || this.#status === 'failed';
        if (isUndone) this.#values = this.#savepoints[0]?.values ?? this.#values;
        this.#status = 'idle';
        this.#savepoints = [];
        this.#snapshot = new Map();
        const level = settingValue(this.settings, 'transaction_isolation');
        this.endTransaction();
        if (command.isChained)
          this.apply({ type: 'begin', assignments: [['transaction_isolation', level]] });
        return isUndone ? 'ROLLBACK' : 'COMMIT';
      }
      case 'savepoint':
        this.#save(command.name);
        return 'SAVEPOINT';
      case 'release':
        this.#savepoints.length = this.#indexOf(command.name);
        return 'RELEASE';
      case 'rollbackTo':
        this.#savepoints.length = this.#indexOf(command.name) + 1;
        this.#values = this.#savepoints.at(-1)?.values ?? this.#values;
        this.#status = 'inTransaction';
        return 'ROLLBACK';
      case 'set':
        this.#values = this.#assigned(command.assignments, command.scope);
        return command.tag;
      case 'resetAll':
        this.#values = { session: this.#initial, local: this.#initial };
        return 'RESET';
    }
  }

  noteChange(): void {
    this.#changeCount++;
  }

  fail(): void {
    if (this.#status === 'inTransaction') this.#status = 'failed';
  }

  /** Also for the implicit one around a batch of statements. */
  endTransaction(): void {
    this.#changeCount = 0;
    this.#values = { session: this.#values.session, local: this.#values.session };
  }

  #begin(): void {
    this.#status = 'inTransaction';
    this.#savepoints = [{ name: undefined, values: this.#values, epoch: ++this.#epoch }];
  }

  #save(name: string): void {
    if (this.#status === 'idle') {
      throw new SqlError(sqlStates.noTransaction, 'A savepoint needs a transaction. BEGIN one.');
    }
    if (this.#savepoints.length > SAVEPOINTS_MAX || name.length > NAME_LENGTH_MAX) {
      throw new SqlError(
        sqlStates.limitExceeded,
        `A transaction can have ${SAVEPOINTS_MAX} savepoints, with names of ${NAME_LENGTH_MAX} characters.`,
      );
    }
    this.#savepoints.push({ name, values: this.#values, epoch: ++this.#epoch });
  }

  #indexOf(name: string): number {
    const index = this.#savepoints.findLastIndex((savepoint) => savepoint.name === name);
    if (index !== -1) return index;
    throw new SqlError(sqlStates.unknownSavepoint, `There is no savepoint "${name}".`);
  }

  #assigned(assignments: readonly Assignment[], scope: 'session' | 'local'): Values {
    let { session, local } = this.#values;
    for (const [name, value = settingValue(this.#initial, name)] of assignments) {
      local = withSetting(local, name, value);
      if (scope === 'session' && !/^transaction_(isolation|read_only)$/i.test(name))
        session = withSetting(session, name, value);
    }
    return { session, local };
  }
}
