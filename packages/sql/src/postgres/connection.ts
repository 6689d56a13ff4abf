/** The messages of a client that has logged in. Spec: PostgreSQL's manual, "Message Flow". */
import { setImmediate } from 'node:timers/promises';
import type { Session } from '../model/session.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { statementsOf, tokensOf } from '../model/statements.ts';
import { Reader, violation } from './bytes.ts';
import type { Channel } from './channel.ts';
import { commandOf } from './commands.ts';
import { inPostgresDialect } from './dialect.ts';
import { Executor, formatsFor, movedBy } from './executor.ts';
import { type Portal, Prepared, type Source, type Statement } from './prepared.ts';
import { writeColumns, writeError } from './responses.ts';
import { SessionState } from './session-state.ts';
import { reportedSettings, type SettingValues, settingValue } from './settings.ts';
import { dependsOnType, parameterOf } from './values/parameters.ts';
import type { Format } from './values/results.ts';
import { type PostgresType, postgresTypeOf, typeWithOid } from './values/types.ts';

const MESSAGE_BYTES_MAX = 1024 * 1024;
const PARAMETERS_MAX = 65_535;
/** Unspecified, `unknown` and `void`. */
const openOids = new Set([0, 705, 2278]);
const statusCodes = { idle: 'I', inTransaction: 'T', failed: 'E' } as const;
const messageNames = {
  Q: 'Query',
  P: 'Parse',
  B: 'Bind',
  D: 'Describe',
  E: 'Execute',
  C: 'Close',
  F: 'FunctionCall',
} as const;

type MessageType = keyof typeof messageNames;

export class Connection {
  readonly #channel: Channel;
  readonly #state: SessionState;
  readonly #prepared = new Prepared();
  readonly #executor: Executor;
  readonly #explain: (error: unknown) => SqlError;
  readonly #reported = new Map<string, string>();
  /** Of the statement that the present message is about. */
  #source: Source | undefined;

  constructor(
    channel: Channel,
    login: {
      readonly session: Session;
      readonly settings: SettingValues;
      readonly processId: number;
    },
    explain: (error: unknown) => SqlError,
  ) {
    const state = new SessionState(login.settings);
    this.#channel = channel;
    this.#state = state;
    this.#explain = explain;
    const { processId } = login;
    const session = inPostgresDialect(login.session);
    this.#executor = new Executor({ channel, session, processId, state, prepared: this.#prepared });
  }

  cancel(): void {
    this.#executor.cancel();
  }

  /** Resolves when the client says goodbye, and rejects when the connection cannot go on. */
  async serve(): Promise<void> {
    try {
      await this.#ready();
      await this.#answerAll();
    } finally {
      await this.#prepared.closePortals();
    }
  }

  async #answerAll(): Promise<void> {
    const channel = this.#channel;
    let isSkippingToSync = false;
    for (;;) {
      const { type, body } = await channel.readMessage(MESSAGE_BYTES_MAX);
      if (type === 'X') return;
      if (type === 'S') {
        isSkippingToSync = false;
        await this.#ready();
      } else if (type === 'H') await channel.flush();
      else if (isMessageType(type)) {
        if (isSkippingToSync) continue;
        const outcome = await this.#answer(
          type,
          new Reader(body, `The ${messageNames[type]} message`),
        );
        if (type === 'Q' || type === 'F') await this.#ready();
        else isSkippingToSync = outcome === 'failed';
        if (isSkippingToSync || channel.isFull) await channel.flush();
      } else if (!'dcf'.includes(type)) {
        // Those three belong to a COPY FROM that was refused.
        throw violation(`A message has the unknown type ${type.charCodeAt(0)}.`);
      }
    }
  }

  async #answer(type: MessageType, reader: Reader): Promise<'done' | 'failed'> {
    try {
      await this.#dispatch(type, reader);
      return 'done';
    } catch (error) {
      this.#channel.closed.throwIfAborted();
      const { start, script } = this.#source ?? {};
      writeError(this.#channel.out, 'ERROR', movedBy(start, this.#explain(error)), script);
      this.#state.fail();
      await this.#executor.closeFailedPortals();
      return 'failed';
    } finally {
      this.#source = undefined;
    }
  }

  #dispatch(type: MessageType, reader: Reader): Promise<void> | void {
    switch (type) {
      case 'Q':
        return this.#query(reader);
      case 'P':
        return this.#parse(reader);
      case 'B':
        return this.#bind(reader);
      case 'D':
        return this.#describe(reader);
      case 'E': {
        const [name, rowCountMax] = [reader.string(), reader.int32()];
        reader.end();
        return this.#executor.execute(this.#portal(name), rowCountMax > 0 ? rowCountMax : Infinity);
      }
      case 'C':
        return this.#close(reader);
      case 'F':
        throw new SqlError(sqlStates.notSupported, 'Functions can only be called in a SELECT.');
    }
  }

  async #query(reader: Reader): Promise<void> {
    const script = reader.string();
    reader.end();
    this.#prepared.closeStatement('');
    const all = statementsOf(script);
    if (all.length === 0) this.#channel.out.begin('I').end();
    for (const each of all) {
      const statement = this.#statementOf({ ...each, script }, []);
      const binding = { statement, parameters: [], epoch: this.#state.epoch };
      const formats = this.#executor.simpleFormatsOf(statement);
      const portal = await this.#prepared.addPortal('', { ...binding, formats });
      await this.#executor.describePortal(portal, { noData: 'omitted' });
      await this.#executor.execute(portal, Infinity);
      // Statements that need no engine would keep the other connections waiting.
      if (each !== all.at(-1)) await setImmediate();
      if (this.#channel.isFull) await this.#channel.flush();
    }
  }

  #parse(reader: Reader): void {
    const [name, script, oids] = [
      reader.string(),
      reader.string(),
      reader.list(() => reader.uint32()),
    ];
    reader.end();
    if (name === '') this.#prepared.closeStatement(name);
    const [first = { text: '', start: 0 }, second] = statementsOf(script);
    if (second !== undefined) {
      throw new SqlError(sqlStates.syntaxError, 'A prepared statement must be one statement.');
    }
    const length = Math.max(oids.length, parameterCountOf(first.text));
    const types = Array.from({ length }, (_, index) => declaredType(oids[index] ?? 0, index));
    this.#prepared.addStatement(name, this.#statementOf({ ...first, script }, types));
    this.#channel.out.begin('1').end();
  }

  async #bind(reader: Reader): Promise<void> {
    const [name, statementName] = [reader.string(), reader.string()];
    const parameterFormats = reader.list(() => readFormat(reader));
    const contents = reader.list(() => reader.value());
    const formats = reader.list(() => readFormat(reader));
    reader.end();
    const statement = this.#statement(statementName);
    const { length } = statement.parameterTypes;
    if (contents.length !== length) {
      throw violation(`The statement has ${length} parameters, and ${contents.length} were given.`);
    }
    const values = formatsFor(parameterFormats, contents).map((format, index) => ({
      format,
      bytes: contents[index] ?? null,
    }));
    // Its engine may be the one that the description needs.
    if (name === '') await this.#prepared.closePortal(name);
    if (values.some((value, index) => !statement.parameterTypes[index] && dependsOnType(value))) {
      await this.#executor.describe(statement);
    }
    const parameters = values.map((value, index) =>
      parameterOf(value, statement.parameterTypes[index]),
    );
    await this.#prepared.addPortal(name, {
      statement,
      parameters,
      formats,
      epoch: this.#state.epoch,
    });
    this.#channel.out.begin('2').end();
  }

  async #describe(reader: Reader): Promise<void> {
    const { kind, name } = readTarget(reader);
    if (kind === 'P') return this.#executor.describePortal(this.#portal(name), { noData: 'sent' });
    const statement = this.#statement(name);
    const columns = await this.#executor.describe(statement);
    const { out } = this.#channel;
    out.begin('t').int16(statement.parameterTypes.length);
    for (const type of statement.parameterTypes) {
      out.int32((type ?? postgresTypeOf({ kind: 'varchar' })).oid);
    }
    out.end();
    writeColumns(out, columns, []);
    statement.columns = columns;
  }

  async #close(reader: Reader): Promise<void> {
    const { kind, name } = readTarget(reader);
    if (kind === 'S') this.#prepared.closeStatement(name);
    else await this.#prepared.closePortal(name);
    this.#channel.out.begin('3').end();
  }

  async #ready(): Promise<void> {
    const { out } = this.#channel;
    const state = this.#state;
    if (state.status === 'idle') {
      state.endTransaction();
      await this.#prepared.closePortals(({ isHeld }) => !isHeld);
    }
    for (const name of reportedSettings) {
      const value = settingValue(state.settings, name);
      if (this.#reported.get(name) !== value) out.begin('S').string(name).string(value).end();
      this.#reported.set(name, value);
    }
    out.begin('Z').text(statusCodes[state.status]).end();
    await this.#channel.flush();
  }

  #statementOf(source: Source, parameterTypes: Statement['parameterTypes']): Statement {
    this.#source = source;
    const command = commandOf(source.text);
    return { source, command, parameterTypes, columns: undefined };
  }

  #statement(name: string): Statement {
    const statement = this.#prepared.statement(name);
    this.#source = statement.source;
    this.#state.admit(statement.command);
    return statement;
  }

  #portal(name: string): Portal {
    const portal = this.#prepared.portal(name);
    this.#source = portal.statement.source;
    return portal;
  }
}

function isMessageType(type: string): type is MessageType {
  return Object.hasOwn(messageNames, type);
}

function readFormat(reader: Reader): Format {
  const code = reader.int16();
  if (code === 0 || code === 1) return code === 0 ? 'text' : 'binary';
  throw violation(`The Bind message has the unknown format ${code}.`);
}

function readTarget(reader: Reader): { kind: 'S' | 'P'; name: string } {
  const [kind, name] = [reader.character(), reader.string()];
  reader.end();
  if (kind === 'S' || kind === 'P') return { kind, name };
  throw violation('Describe and Close need a statement (S) or a portal (P).');
}

function parameterCountOf(statement: string): number {
  let count = 0;
  for (const { kind, text } of tokensOf(statement)) {
    if (kind === 'parameter') count = Math.max(count, Number(text.slice(1)));
  }
  if (count <= PARAMETERS_MAX) return count;
  throw new SqlError(sqlStates.limitExceeded, `A statement can have ${PARAMETERS_MAX} parameters.`);
}

function declaredType(oid: number, index: number): PostgresType | undefined {
  const type = typeWithOid(oid);
  if (type !== undefined || openOids.has(oid)) return type;
  throw new SqlError(
    sqlStates.notSupported,
    `The type of $${index + 1}, with OID ${oid}, is not supported. Send it as text, and cast it.`,
  );
}
