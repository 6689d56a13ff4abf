/** Tables with a column for each type and awkward value. */
import type { SqlKind } from './sql-servers.ts';

const postgresql = String.raw`
  boolean = true | smallint = -32768 | bigint = 9223372036854775807 | real = 0.1 | float8 = 'NaN'
  numeric(30,4) = -12345678901234567890.1234 | numeric = 1.500 | numeric = 'NaN' | numeric(5,2) = 'NaN'
  money = 1234.56 | text = 'ü😀"\' | char(4) = 'a' | text NOT NULL = 'x' | int NOT NULL = 5
  bytea = '\x00ff' | bit = B'1' | bit(10) = B'1000000011' | varbit = B'101' | text = NULL
  date = '2024-02-29' | date = '1600-01-01' | time = '23:59:59.999999' | time(3) = '01:02:03.004'
  timetz = '01:02:03.5+02' | timestamp = '1969-12-31 23:59:59.999999' | timestamp = '9999-12-31'
  timestamp(3) = '2024-02-29 01:02:03.004' | timestamp = 'infinity' | timestamp = '-infinity'
  timestamptz = '2024-02-29 01:02:03.5+02' | timestamptz(0) = '2024-02-29 01:02:03+02'
  timestamptz = 'infinity' | interval = '1 year 2 months -3 days 04:05:06.7'
  json = '{"a": 1}' | jsonb = '{"b":[1,null]}' | xml = '<a/>' | inet = '10.0.0.1/8' | point = '(1,2.5)'
  uuid = 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11' | int4range = '[1,5)' | daterange = '[2024-01-01,)'
  int[] = '{1,NULL}' | text[] = '{"a,b","NULL",NULL,"\"",""}' | int[] = '{}' | numeric(4,1)[] = '{1.5}'
  date[] = '{2024-02-29}' | mood = 'sad' | price = 1.5 | hstore = 'a=>1' | numeric = 100 | numeric = 0.00`;

const mysql = String.raw`
  tinyint = -128 | year = 2024 | tinyint unsigned = 255 | smallint = -1 | smallint unsigned = 65535
  mediumint = -8388608 | int unsigned = 4294967295 | bigint = -9223372036854775808 | bigint unsigned = 7
  float = 0.1 | double = 1e100 | decimal(30,11) = -1234567890123456789.01234567891 | decimal(4,4) = 0.05
  decimal(9) = 0 | bit = 1 | bit(10) = 515 | point = POINT(1, 2) | char(100) = 'ü😀' | text = NULL
  varchar(9) CHARACTER SET latin1 = 'ü€' | text CHARACTER SET cp1251 = 'чай' | varchar(300) = 'x'
  binary(4) = x'ff' | blob = x'00ff' | enum('a','ü') = 'ü' | set('a','b','c') = 'a,c'
  date = '2024-02-29' | date = '0000-00-00' | date NOT NULL = '0000-00-00' | date = '2024-00-00'
  datetime = '0000-00-00' | datetime NOT NULL = '0000-00-00' | datetime(3) = '1969-12-31 23:59:59.999'
  datetime(6) = '9999-12-31 23:59:59.999999' | timestamp NULL = '2024-02-29 01:02:03'
  timestamp(4) NULL = '2024-02-29 01:02:03.5001' | time = '-838:59:59' | time(2) = '-01:00:01.25'
  time(6) = '01:02:03.000004' | json = '{"a":[1,-70000,1.5,null,true,"ü",9007199254740993],"b":{}}'
  json = JSON_ARRAY(1.50, DATE '2024-02-29', REPEAT('x', 70000), 70000) | geometry = POINT(3, 4)`;

export function oddTable(
  kind: SqlKind,
  table: string,
): { create: string; insert(id: number): string } {
  const own = {
    postgresql,
    mysql,
    mariadb: `${mysql} | inet6 = '1::' | uuid = '123e4567-e89b-12d3-a456-426655440000'`,
  }[kind];
  const columns = own
    .trim()
    .split(/\s*[|\n]\s*/)
    .map((each) => each.split(' = '));
  const types =
    kind === 'postgresql'
      ? "CREATE EXTENSION hstore; CREATE TYPE mood AS ENUM ('ok', 'sad'); CREATE DOMAIN price AS numeric(6,2);"
      : '';
  const definitions = columns.map(([type = ''], index) => `${/\w+/.exec(type)}_${index} ${type}`);
  return {
    create: `${types} CREATE TABLE ${table} (id int PRIMARY KEY, n int, ${definitions.join()});`,
    insert: (id) =>
      `INSERT INTO ${table} VALUES (${id}, 0, ${columns.map(([, value]) => value).join()});`,
  };
}
