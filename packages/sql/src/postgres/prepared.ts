/** The statements and portals of a connection, by their names. The empty name is replaced freely. */
import type { Parameter } from '../model/session.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import type { ScriptStatement } from '../model/statements.ts';
import type { Column } from '../model/types.ts';
import type { Command } from './commands.ts';
import type { Cursor } from './cursor.ts';
import type { Format } from './values/results.ts';
import type { PostgresType } from './values/types.ts';

/** Where a statement is in the text of a message, to which the positions of errors refer. */
export interface Source extends ScriptStatement {
  readonly script: string;
}

export interface Statement {
  readonly source: Source;
  readonly command: Command;
  /** As the client has declared them, or the engine has found them. */
  parameterTypes: readonly (PostgresType | undefined)[];
  /** The last ones that the client was told. */
  columns: readonly Column[] | undefined;
}

export interface Portal {
  readonly statement: Statement;
  readonly parameters: readonly Parameter[];
  /** None, one for all columns, or one for each. */
  readonly formats: readonly Format[];
  /** `SessionState.epoch` when it was made. */
  readonly epoch: number;
  /** Of a cursor `WITH HOLD`, which a commit does not close. */
  readonly isHeld?: boolean;
  readonly cancellation: AbortController;
  cursor: Cursor | undefined;
}

const STATEMENTS_MAX = 1000;
/** Of the names and texts of all statements, and their parameters. */
const STATEMENTS_SIZE_MAX = 8 * 1024 * 1024;
const PORTALS_MAX = 32;

export class Prepared {
  readonly #statements = new Map<string, Statement>();
  readonly #portals = new Map<string, Portal>();
  #statementsSize = 0;

  statement(name: string): Statement {
    const statement = this.#statements.get(name);
    if (statement !== undefined) return statement;
    throw new SqlError(sqlStates.unknownStatement, `There is no prepared statement "${name}".`);
  }

  portal(name: string): Portal {
    const portal = this.#portals.get(name);
    if (portal !== undefined) return portal;
    throw new SqlError(
      sqlStates.unknownPortal,
      `There is no cursor or portal "${name}". It ends with its transaction.`,
    );
  }

  addStatement(name: string, statement: Statement): void {
    if (name === '') this.closeStatement(name);
    if (this.#statements.has(name)) {
      throw new SqlError(sqlStates.duplicateStatement, `The statement "${name}" exists already.`);
    }
    const size = this.#statementsSize + sizeOf(name, statement);
    if (name !== '' && (this.#statements.size >= STATEMENTS_MAX || size > STATEMENTS_SIZE_MAX)) {
      throw new SqlError(
        sqlStates.limitExceeded,
        `A connection can have ${STATEMENTS_MAX} prepared statements, with 8 MiB of text. Close some.`,
      );
    }
    this.#statements.set(name, statement);
    this.#statementsSize = size;
  }

  async addPortal(
    name: string,
    binding: Pick<Portal, 'statement' | 'parameters' | 'formats' | 'epoch' | 'isHeld'>,
  ): Promise<Portal> {
    if (name === '') await this.closePortal(name);
    if (this.#portals.has(name)) {
      throw new SqlError(
        sqlStates.duplicatePortal,
        `The cursor or portal "${name}" exists already.`,
      );
    }
    if (name !== '' && this.#portals.size >= PORTALS_MAX) {
      throw new SqlError(
        sqlStates.limitExceeded,
        `A connection can have ${PORTALS_MAX} cursors and portals. Close some, or end the transaction.`,
      );
    }
    const portal = { ...binding, cancellation: new AbortController(), cursor: undefined };
    this.#portals.set(name, portal);
    return portal;
  }

  closeStatement(name: string): void {
    const statement = this.#statements.get(name);
    if (statement !== undefined) this.#statementsSize -= sizeOf(name, statement);
    this.#statements.delete(name);
  }

  closeStatements(): void {
    this.#statements.clear();
    this.#statementsSize = 0;
  }

  async closePortal(name: string): Promise<void> {
    const portal = this.#portals.get(name);
    this.#portals.delete(name);
    try {
      await portal?.cursor?.close();
    } finally {
      // Closing does not reach a generator that was never read.
      portal?.cancellation.abort();
    }
  }

  async closePortals(isChosen: (portal: Portal) => boolean = () => true): Promise<void> {
    const chosen = [...this.#portals].filter(([, portal]) => isChosen(portal));
    await Promise.all(chosen.map(([name]) => this.closePortal(name)));
  }
}

function sizeOf(name: string, { source, parameterTypes }: Statement): number {
  return name.length + source.script.length + 4 * parameterTypes.length;
}
