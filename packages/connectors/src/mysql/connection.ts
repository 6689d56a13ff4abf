/** A connection to MySQL or MariaDB, in UTC, on which all values are text. */
import { addAbortListener } from 'node:events';
import type { Socket } from 'node:net';
import { RetriableError } from '@odradek/connect';
import type { Connection, FieldPacket } from 'mysql2';
import { BatchQueue } from '../sql/batch-queue.ts';
import type { Cell, Rows } from '../sql/columns.ts';
import { CONNECT_TIMEOUT_MS, cannotConnect, type Server, tlsOptions } from '../sql/server.ts';
import { BINARY_COLLATION, typeCodes } from './type-codes.ts';

/** The parts of the driver for commands that it does not have. */
interface Driver extends Connection {
  readonly stream: Socket;
  sequenceId: number;
  write(bytes: Buffer): void;
  addCommand(command: { execute(packet?: Packet): boolean; onResult(error: Error): void }): void;
}

interface Packet {
  isError(): boolean;
  isEOF(): boolean;
  asError(encoding: string): Error;
  readBuffer(): Buffer;
}

const COM_BINLOG_DUMP = 0x12;

export class MysqlConnection implements Disposable {
  readonly #driver: Driver;
  readonly #listening: Disposable;
  #reading: Pick<BatchQueue<unknown>, 'end'> | undefined;

  private constructor(driver: Driver, signal: AbortSignal) {
    this.#driver = driver;
    driver.on('error', (error) => this.#reading?.end(error));
    this.#listening = addAbortListener(signal, () => this[Symbol.dispose]());
  }

  /** The signal closes it. */
  static async open(server: Server, signal: AbortSignal): Promise<MysqlConnection> {
    const { default: mysql } = await import('mysql2');
    signal.throwIfAborted();
    const { tls, files: _, ...login } = server;
    const driver = mysql.createConnection({
      ...login,
      ...(tls !== 'disable' && {
        ssl: { ...tlsOptions(server), verifyIdentity: tls === 'verify-full' },
      }),
      charset: 'utf8mb4',
      connectTimeout: CONNECT_TIMEOUT_MS,
      keepAliveInitialDelay: CONNECT_TIMEOUT_MS,
      maxPreparedStatements: 32,
      rowsAsArray: true,
    });
    // The driver gives TLS no name for an IP address. Node then compares this, or else "localhost".
    Object.assign((driver as Driver).stream, { _host: server.host });
    const connection = new MysqlConnection(driver as Driver, signal);
    try {
      // The server must wait while a slow cluster holds a reader back.
      await connection.query("SET time_zone = '+00:00', net_write_timeout = 3600");
      // Other defaults of a server would cut results short, or keep each query in an old snapshot.
      await connection.query(
        "SET sql_select_limit = 18446744073709551615, autocommit = 1, completion_type = 'NO_CHAIN', sql_auto_is_null = 0",
      );
      // These modes change values: a snapshot's keys would differ from those in the log.
      await connection.query(
        "SET sql_mode = REPLACE(REPLACE(@@sql_mode, 'PAD_CHAR_TO_FULL_LENGTH', ','), 'EMPTY_STRING_IS_NULL', ',')",
      );
      return connection;
    } catch (error) {
      connection[Symbol.dispose]();
      if (tls === 'prefer' && String(error).includes('does not support secure'))
        return MysqlConnection.open({ ...server, tls: 'disable' }, signal);
      throw cannotConnect(server, error);
    }
  }

  /** Values are parameters of a prepared statement, so that no `sql_mode` changes their meaning. */
  async query<Row extends Cell[] = string[]>(
    sql: string,
    values: readonly unknown[] = [],
  ): Promise<Row[]> {
    const driver = this.#driver.promise();
    const [rows] = await (values.length === 0
      ? driver.query(sql)
      : driver.execute(sql, values as string[]));
    if (!Array.isArray(rows)) return [];
    return (rows as unknown[][]).map(
      (row) => row.map((cell) => (cell === null ? null : String(cell))) as Row,
    );
  }

  /** The columns of a query's result. */
  async fieldsOf(sql: string): Promise<readonly FieldPacket[]> {
    return (await this.#driver.promise().query(sql))[1];
  }

  /** No batch is empty. */
  async *cursor(
    sql: string,
    rowsMax: number,
  ): AsyncGenerator<{ fields: readonly FieldPacket[]; rows: Rows }> {
    const queue = this.#queue<readonly Cell[]>(rowsMax);
    let fields: readonly FieldPacket[] = [];
    let encodings: readonly BufferEncoding[] = [];
    this.#driver
      .query({ sql, typeCast: false })
      .on('fields', (all: FieldPacket[]) => {
        fields = all;
        encodings = all.map((field) => (isBinary(field) ? 'hex' : 'utf8'));
      })
      .on('result', (row: unknown) => {
        const cells = (row as (Buffer | null)[]).map(
          (cell, index) => cell?.toString(encodings[index]) ?? null,
        );
        queue.push(
          cells,
          cells.reduce((sum, cell) => sum + (cell?.length ?? 0), 0),
        );
      })
      .on('error', (error) => queue.end(error))
      .on('end', () => queue.end());
    for await (const rows of queue) yield { fields, rows };
  }

  /** The events of the binary log from this place on. The connection can do nothing else then. */
  binlog(
    from: { readonly file: string; readonly pos: number },
    serverId: number,
    countMax: number,
  ): BatchQueue<Buffer> {
    const queue = this.#queue<Buffer>(countMax);
    const request = Buffer.concat([Buffer.alloc(15), Buffer.from(from.file)]);
    request.writeUInt32LE(request.length - 4);
    request.writeUInt8(COM_BINLOG_DUMP, 4);
    request.writeUInt32LE(from.pos, 5);
    request.writeUInt32LE(serverId, 11);
    this.#driver.addCommand({
      onResult: (error) => queue.end(error),
      execute: (packet) => {
        if (packet === undefined) {
          this.#driver.sequenceId = 1;
          this.#driver.write(request);
        } else if (packet.isError()) queue.end(packet.asError('utf8'));
        else if (packet.isEOF())
          queue.end(new RetriableError('the server has ended the binary log'));
        else {
          const event = Buffer.from(packet.readBuffer().subarray(1));
          queue.push(event, event.length);
        }
        return false;
      },
    });
    return queue;
  }

  [Symbol.dispose](): void {
    const closed = new Error('the connection was closed');
    this.#listening[Symbol.dispose]();
    this.#reading?.end(closed);
    this.#driver.stream.destroy(closed);
  }

  #queue<Item>(countMax: number): BatchQueue<Item> {
    const queue = new BatchQueue<Item>(this.#driver, countMax);
    this.#reading = queue;
    return queue;
  }
}

/** Numbers and times have the binary collation too. */
export function isBinary({ characterSet, columnType = 0 }: FieldPacket): boolean {
  return (
    columnType === typeCodes.bit ||
    (characterSet === BINARY_COLLATION && columnType > typeCodes.set)
  );
}

export function backQuoted(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``;
}
