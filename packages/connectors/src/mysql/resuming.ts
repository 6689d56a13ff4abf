/** Whether a server has the log at a stored offset, or the same transactions in a log of its own. */
import { creationTimeOf } from './binlog-events.ts';
import type { ServerTraits } from './catalog.ts';
import type { MysqlConnection } from './connection.ts';
import type { BinlogOffset } from './position.ts';

const FIRST_EVENT_AT = 4;

/** `eventsOf` reads a file from its start. */
export async function whyLost(
  sql: MysqlConnection,
  { file, pos, created, xaFile = file }: BinlogOffset,
  eventsOf: (from: { file: string; pos: number }) => AsyncIterable<Buffer[]>,
): Promise<string | undefined> {
  const sizes = new Map(await sql.query<[string, string]>('SHOW BINARY LOGS'));
  const newest = [...sizes.keys()].at(-1) ?? '';
  const isBeyond = file.localeCompare(newest, 'en', { numeric: true }) > 0;
  if (isBeyond || Number(sizes.get(file)) < pos)
    return `the binary log ends before ${file}:${pos}, as after a restore or a reset`;
  if (!sizes.has(file) || !sizes.has(xaFile))
    return `the binary log at ${file}:${pos} has been purged (the oldest file is ${[...sizes.keys()][0]})`;
  if (created === undefined) return undefined;
  for await (const events of eventsOf({ file, pos: FIRST_EVENT_AT })) {
    const time = events.map(creationTimeOf).find((each) => each !== undefined);
    if (time === created) break;
    if (time !== undefined)
      return `${file} is not the file of the stored offset: the binary log was reset, or the server was replaced`;
  }
  return undefined;
}

/** The start of the newest file before which all transactions are known, or why there is none. */
export async function afterFailover(
  sql: MysqlConnection,
  { executed, xaFile }: BinlogOffset,
  server: ServerTraits,
): Promise<BinlogOffset | string> {
  const other = 'the stored offset is of another server';
  if (server.isMariadb || !server.hasGtids || !executed)
    return `${other}, and only MySQL with gtid_mode=ON on both can go on after a failover`;
  if (xaFile !== undefined) return `${other}, where an XA transaction was still prepared`;
  const [[lacking] = []] = await sql.query('SELECT GTID_SUBTRACT(?, @@global.gtid_executed)', [
    executed,
  ]);
  if (lacking)
    return `${other}, and this one lacks its transactions ${lacking}. If it is only behind, wait, and restart the task`;
  const isKnown = async (set: string | null | undefined): Promise<boolean> =>
    (await sql.query('SELECT GTID_SUBSET(?, ?)', [set ?? '', executed]))[0]?.[0] === '1';
  if (await isKnown((await sql.query('SELECT @@global.gtid_purged'))[0]?.[0]))
    for (const [file = ''] of (await sql.query('SHOW BINARY LOGS')).toReversed()) {
      const events = await sql.query(`SHOW BINLOG EVENTS IN '${file}' LIMIT 2`);
      const earlier = events.find(([, , type]) => type === 'Previous_gtids');
      if (earlier !== undefined && (await isKnown(earlier[5])))
        return { file, pos: FIRST_EVENT_AT, changes: 0, executed };
    }
  return `${other}, and this one has purged transactions that were not read`;
}
