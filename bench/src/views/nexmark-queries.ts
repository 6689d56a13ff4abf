/**
 * The questions of the Nexmark benchmark, by the numbers that Flink's suite gives them. Left out are 6, which Flink
 * cannot run either, 12, which uses processing time, and 13, which looks rows up in a file.
 */

export interface NexmarkQuery {
  readonly name: string;
  /** Of a table that is updated. A query without one is a stream. */
  readonly key?: string;
  text(dialect: Dialect): string;
}

interface Dialect {
  tumble(table: string): string;
  hop(table: string): string;
  session(table: string, key: string): string;
  format(pattern: 'day' | 'minute'): string;
  part(text: string, separator: string, index: number): string;
  group(text: string, pattern: string, index: number): string;
  /** Flink writes only one column that is the time of its rows. */
  plain(time: string): string;
  /** More columns to sort by, so that a result can be checked. Flink keeps its faster operators without them. */
  readonly tieBreak: string;
}

export const ours: Dialect = {
  tumble: (table) => `tumble(${table}, ts, INTERVAL 10 SECOND)`,
  hop: (table) => `hop(${table}, ts, INTERVAL 2 SECOND, INTERVAL 10 SECOND)`,
  session: (table, key) => `session(${table}, ts, INTERVAL 10 SECOND, ${key})`,
  format: (pattern) => `strftime(ts, '${pattern === 'day' ? '%Y-%m-%d' : '%H:%M'}')`,
  part: (text, separator, index) => `split_part(${text}, '${separator}', ${index + 1})`,
  group: (text, pattern, index) => `nullif(regexp_extract(${text}, '${pattern}', ${index}), '')`,
  plain: (time) => time,
  tieBreak: ', bidder, price, bid_extra',
};

export const flink: Dialect = {
  tumble: (table) => `TABLE(TUMBLE(TABLE ${table}, DESCRIPTOR(ts), INTERVAL '10' SECOND))`,
  hop: (table) =>
    `TABLE(HOP(TABLE ${table}, DESCRIPTOR(ts), INTERVAL '2' SECOND, INTERVAL '10' SECOND))`,
  session: (table, key) =>
    `TABLE(SESSION(TABLE ${table} PARTITION BY ${key}, DESCRIPTOR(ts), INTERVAL '10' SECOND))`,
  format: (pattern) => `DATE_FORMAT(ts, '${pattern === 'day' ? 'yyyy-MM-dd' : 'HH:mm'}')`,
  part: (text, separator, index) => `SPLIT_INDEX(${text}, '${separator}', ${index})`,
  group: (text, pattern, index) => `REGEXP_EXTRACT(${text}, '${pattern}', ${index})`,
  plain: (time) => `CAST(${time} AS TIMESTAMP(3))`,
  tieBreak: '',
};

const WINDOW = 'window_start, window_end';
const BID = 'auction, bidder, price, channel, url, ts, bid_extra';
const AUCTION =
  'item_name, description, initial_bid, reserve, expires, seller, category, auction_extra';
const whileOpen = 'auction a JOIN bid b ON a.id = b.auction AND b.ts BETWEEN a.ts AND a.expires';
const ranges = ['price < 10000', 'price >= 10000 AND price < 1000000', 'price >= 1000000'];
const counted = (what: string, name: string) =>
  [
    `count(${what}) AS ${name}`,
    ...ranges.map((range, at) => `count(${what}) FILTER (WHERE ${range}) AS ${name}${at + 1}`),
  ].join(', ');
const statistics = [
  counted('*', 'bids'),
  counted('DISTINCT bidder', 'bidders'),
  counted('DISTINCT auction', 'auctions'),
].join(', ');

export const nexmarkQueries: readonly NexmarkQuery[] = [
  { name: 'q0', text: () => 'SELECT auction, bidder, price, ts, bid_extra FROM bid' },
  {
    name: 'q1',
    text: () => 'SELECT auction, bidder, 0.908 * price AS euros, ts, bid_extra FROM bid',
  },
  { name: 'q2', text: () => 'SELECT auction, price FROM bid WHERE mod(auction, 123) = 0' },
  {
    name: 'q3',
    text: () => `SELECT p.name, p.city, p.state, a.id FROM auction a JOIN person p ON a.seller = p.id
      WHERE a.category = 10 AND p.state IN ('or', 'id', 'ca')`,
  },
  {
    name: 'q4',
    key: 'category',
    text: () => `SELECT category, avg(highest) AS average FROM (
      SELECT a.category, max(b.price) AS highest FROM ${whileOpen} GROUP BY a.id, a.category) GROUP BY category`,
  },
  {
    name: 'q5',
    text: ({ hop }) => {
      const counts = `SELECT auction, count(*) AS bids, ${WINDOW} FROM ${hop('bid')} GROUP BY auction, ${WINDOW}`;
      return `SELECT c.auction, c.bids FROM (${counts}) c
        JOIN (SELECT max(bids) AS most, ${WINDOW} FROM (${counts}) GROUP BY ${WINDOW}) m
        ON c.window_start = m.window_start AND c.window_end = m.window_end AND c.bids >= m.most`;
    },
  },
  {
    name: 'q7',
    text: ({ tumble }) => `SELECT b.auction, b.price, b.bidder, b.ts, b.bid_extra FROM bid b
      JOIN (SELECT max(price) AS highest, window_end FROM ${tumble('bid')} GROUP BY ${WINDOW}) m
      ON b.price = m.highest AND b.ts BETWEEN m.window_end - INTERVAL '10' SECOND AND m.window_end`,
  },
  {
    name: 'q8',
    text: ({ tumble }) => `SELECT p.id, p.name, p.window_start AS since
      FROM (SELECT id, name, ${WINDOW} FROM ${tumble('person')} GROUP BY id, name, ${WINDOW}) p
      JOIN (SELECT seller, ${WINDOW} FROM ${tumble('auction')} GROUP BY seller, ${WINDOW}) a
      ON p.id = a.seller AND p.window_start = a.window_start AND p.window_end = a.window_end`,
  },
  {
    name: 'q9',
    key: 'id',
    text: ({
      plain,
      tieBreak,
    }) => `SELECT id, ${AUCTION}, opened, bidder, price, ts, bid_extra FROM (
      SELECT a.id, ${AUCTION}, ${plain('a.ts')} AS opened, bidder, price, b.ts, bid_extra,
        row_number() OVER (PARTITION BY a.id ORDER BY price DESC, b.ts${tieBreak}) AS place FROM ${whileOpen}) WHERE place <= 1`,
  },
  {
    name: 'q10',
    text: ({ format }) =>
      `SELECT auction, bidder, price, ts, bid_extra, ${format('day')} AS dt, ${format('minute')} AS hm FROM bid`,
  },
  {
    name: 'q11',
    text: ({
      session,
    }) => `SELECT bidder, count(*) AS bids, window_start AS since, window_end AS ending
      FROM ${session('bid', 'bidder')} GROUP BY bidder, ${WINDOW}`,
  },
  {
    name: 'q14',
    text: () => `SELECT auction, bidder, 0.908 * price AS euros,
        CASE WHEN hour(ts) BETWEEN 8 AND 18 THEN 'day' WHEN hour(ts) <= 6 OR hour(ts) >= 20 THEN 'night' ELSE 'other' END AS part,
        ts, bid_extra, char_length(bid_extra) - char_length(replace(bid_extra, 'c', '')) AS letters
      FROM bid WHERE 0.908 * price > 1000000 AND 0.908 * price < 50000000`,
  },
  {
    name: 'q15',
    key: 'dt',
    text: ({ format }) =>
      `SELECT ${format('day')} AS dt, ${statistics} FROM bid GROUP BY ${format('day')}`,
  },
  {
    name: 'q16',
    key: 'channel, dt',
    text: ({
      format,
    }) => `SELECT channel, ${format('day')} AS dt, max(${format('minute')}) AS hm, ${statistics}
      FROM bid GROUP BY channel, ${format('day')}`,
  },
  {
    name: 'q17',
    key: 'auction, dt',
    text: ({
      format,
    }) => `SELECT auction, ${format('day')} AS dt, ${counted('*', 'bids')}, min(price) AS lowest,
      max(price) AS highest, avg(price) AS average, sum(price) AS total FROM bid GROUP BY auction, ${format('day')}`,
  },
  {
    name: 'q18',
    key: 'bidder, auction',
    text: ({ tieBreak }) => `SELECT ${BID} FROM (
      SELECT ${BID}, row_number() OVER (PARTITION BY bidder, auction ORDER BY ts DESC${tieBreak}) AS place FROM bid) WHERE place <= 1`,
  },
  {
    name: 'q19',
    key: 'auction, place',
    text: ({ tieBreak }) => `SELECT ${BID}, place FROM (
      SELECT ${BID}, row_number() OVER (PARTITION BY auction ORDER BY price DESC${tieBreak}) AS place FROM bid) WHERE place <= 10`,
  },
  {
    name: 'q20',
    text: ({
      plain,
    }) => `SELECT auction, bidder, price, channel, url, b.ts, bid_extra, ${AUCTION}, ${plain('a.ts')} AS opened
      FROM bid b JOIN auction a ON b.auction = a.id WHERE a.category = 10`,
  },
  {
    name: 'q21',
    text: ({ group }) => {
      const id = group('url', '(&|^)channel_id=([^&]*)', 2);
      return `SELECT auction, bidder, price, channel, CASE lower(channel) WHEN 'apple' THEN '0' WHEN 'google' THEN '1'
          WHEN 'facebook' THEN '2' WHEN 'baidu' THEN '3' ELSE ${id} END AS channel_id
        FROM bid WHERE ${id} IS NOT NULL OR lower(channel) IN ('apple', 'google', 'facebook', 'baidu')`;
    },
  },
  {
    name: 'q22',
    text: ({ part }) =>
      `SELECT auction, bidder, price, channel, ${[3, 4, 5].map((at) => `${part('url', '/', at)} AS dir${at}`).join(', ')} FROM bid`,
  },
];
