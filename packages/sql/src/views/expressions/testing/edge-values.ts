/** For each sort of argument, its type and the texts of the values at which functions go wrong. */

const words = (text: string) => text.trim().split(/\s+/);
const parts = (text: string) => text.split(/\n\s*|\|/);
const signed = (text: string) => words(text).flatMap((each) => [each, `-${each}`]);

const tiny = ['-128', ...signed('0 1 2 3 7 15 50 127')];
const small = [...tiny, '-32768', ...signed('128 255 32767')];
const integers = [...small, '-2147483648', ...signed('65536 16777217 2147483647')];
const bigints = [
  ...integers,
  '-9223372036854775808',
  ...signed(`2147483648 4294967296 94906267 9007199254740991 9007199254740992 9007199254740993
    1152921573326323713 9223372036854775807`),
];
const reals = [
  'nan',
  ...signed(`0.0 0.1 0.5 1 1.5 2.5 2.675 0.49999999999999994 0.00001 0.0001 100 127.5 123456.789 2147483647.4
    2147483647.5 2147483648.5 1e15 1e16 1e21 1e22 9007199254740993 9223372036854775807 1e38 inf`),
];
const days =
  words(`1970-01-01 1969-12-31 2000-01-01 2000-01-03 1999-12-31 2024-02-29 2026-01-31 2026-03-29
  2026-10-25 2021-01-03 2024-12-30 1900-03-01 1582-10-10 0001-01-01 2300-06-15 12345-01-01 infinity -infinity`);
const clocks = words('00:00:00 00:00:00.000001 01:30:00 12:00:00.5 23:59:59.999999 13:07:09.0125');
const usualTimes = [
  ...parts(`1969-12-31 23:59:59.999999|1969-12-31 23:59:59.9995|1970-01-01 00:00:01.0005|1955-05-05 05:05:05.5
    2026-03-29 00:59:59.999999|2026-03-29 01:00:00|2026-03-29 02:30:00|2026-03-28 01:30:00|2026-03-30 00:30:00
    2026-10-25 00:30:00|2026-10-25 01:30:00|2026-10-25 02:30:00|2026-10-24 00:30:00|2026-10-26 01:30:00
    2026-03-08 07:00:00|2026-03-08 02:30:00|2026-03-07 07:30:00|2026-11-01 05:30:00|2026-11-01 06:30:00
    2026-04-04 14:45:00|2026-04-04 15:15:00|2026-10-03 15:45:00|2026-10-04 02:15:00|2018-11-04 03:30:00
    2018-11-05 02:30:00|2018-02-18 02:30:00|2026-07-15 13:07:09.123456|1883-01-01 12:00:00
    2255-06-05 23:47:34.740993`),
];
const times = [...days, ...usualTimes, '0044-03-15 (BC) 12:00:00', '200000-01-01 10:00:00.000001'];
const nanos = [
  ...usualTimes,
  '1969-12-31 23:59:59.9999995',
  '2026-01-01 00:00:00.123456789',
  'infinity',
];
const widths =
  parts(`1 microsecond|7 seconds|15 minutes|1 hour|5 hours|24 hours|1 day|3 days|1 week|1 month
  5 months|1 year`);

const texts = [
  ...parts(`| |a|A|ab|abc|b|aXbXc|X|,|a,b,,c| a b |%|_|a%|%b%|_b_|a\\|\\%|é|É|žluťoučký kůň|ß|İΣ ǅᾳ|😀|a😀b|%😀_
    null|$&|it's|"q"|[x]|a=b|0|41|YQ==|a+b%20c%zz|%ff|/a/b?c=d&channel_id=7`),
  'a\nb',
  '\ta\u0001\u001f\u007f',
  '\u00a0a\u2003',
];

const numerals =
  parts(`|-|+|.|0|-0|+5|007| 12 |1 2|1.|.5|-.5|1.5|2.5|-2.5|0.49|1.005|99.995|127.5|-128.5|128|1e2|1E+2|15e-1|1e|e1
  1.25e1|1e-7|1e19|1e39|1e400|1e-400|1_000|1__0|_1|1_|1.0_1|0x1F|0X1f|-0x1|0xg|0b101|0x|1,5|12abc|--1|+-1|2147483648
  9007199254740993|9223372036854775807|9223372036854775808|-9223372036854775808|18446744073709551615|16777217.0000000001|16777217|7.038531e-26
  170141183460469231731687303715884105727|0.123456789012345678901234567890|nan|-NaN|inf|-Infinity|infinit
  true|T|yes|N|false|on| true|1|a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11|{A0EEBC999C0B4EF8BB6D6BB9BD380A11}|\\x41\\xff|\\x4|é`);

const timeTexts =
  parts(`|x|epoch|inf|-infinity|2026|2026-01|2026-1-2|2026/01/02|26-01-02|2026-02-30|2026-13-01|20260102
  2026-01-02 | 2026-01-02|2026-01-02x|2026-01-023|2026-01-02T|2026-01-02T03|2026-01-02 03:|2026-01-02T03:04|2026-01-02 3:4:5
  2026-01-02T03:04Z|2026-01-02 03:04:05.|2026-01-02T03:04:05.123456789Z|2026-01-02 24:00:00|2026-01-02 24:00:01
  2026-01-02 03:60:00|2026-01-02 23:59:60|2026-01-02 03:04:05+02|2026-01-02 03:04:05-0330|2026-01-02 03:04:05+05:45
  2026-01-02 03:04:05+05:45:10|2026-01-02 03:04:05+2|2026-01-02 03:04:05 +02|2026-01-02 03:04:05 UTC|2026-01-02 03:04:05z
  2026-01-02 03:04:05 Asia/Tokyo|2026-01-02 03:04:05 Nowhere|2026-01-02  03:04:05  |2026-03-29 02:30:00|2026-10-25 02:30:00
  0044-03-15 (BC)|-0044-03-15|0000-01-01|300000-01-01|6000000-01-01|12:30|12:|1:2:3.5|24:00:00|25:00:00|12:30:00+02|12:30:00 pm
  12:30x|100:00:00|-1:30|1 day|1 DAY 2 hours|-1 month 3 d|1.5 hours|1.5 days|0.0000015 s|2 weeks ago|1 day 02:00:00|@ 1 y
  1 day -02:00:00|90|1.5|1 day 5|1 fortnight|3000000000 days|1h30m|5 ms 7 us|1 decade 1 quarter|1 dow|ago|P1D|1.5 months`);

const documents =
  parts(`null|true|0|-0|-0.0|12|-12|1.50|1.005|2.5|1e2|1E21|1e-7|0.000001|1e400|300|18446744073709551615|18446744073709551616
  -9223372036854775809|NaN|-Infinity|"a"|"12"|"1.5"|"true"|" 1"|""|"\\u00e9\\ud83d\\ude00\\n\\/\\u001f\\u0000"|"é"|[]|{}|[1,2,]|[1, null, "x", 2.5]
  [[1],[2,3]]| { "a" : 1 , "a": 2}|{"a":{"b":[10,{"c":null}]},"0":"zero","a b":true,"a/b":"x","é":[]}|{"a":"text","b":null,}`);

export const edgeValues = {
  boolean: ['BOOLEAN', ['true', 'false']],
  tinyint: ['TINYINT', tiny],
  smallint: ['SMALLINT', small],
  integer: ['INTEGER', integers],
  bigint: ['BIGINT', bigints],
  ubigint: [
    'UBIGINT',
    words('0 1 2 63 64 9007199254740993 9223372036854775808 18446744073709551615'),
  ],
  hugeint: [
    'HUGEINT',
    [...bigints, ...signed('18446744073709551617 170141183460469231731687303715884105727')],
  ],
  count: ['INTEGER', signed('0 1 2 3 5 12 30')],
  fraction: ['DECIMAL(3,3)', signed('0 0.001 0.5 0.908 0.999')],
  price: ['DECIMAL(10,2)', signed('0 0.01 0.5 1 2.5 19.99 127.5 167772.17 99999999.99')],
  decimal: ['DECIMAL(18,4)', signed('0 0.0005 1.005 3 900719925474.0993 99999999999999.9999')],
  wide: [
    'DECIMAL(38,10)',
    signed('0 0.0000000001 1.5 7 1234567890123.0123456789 9999999999999999999999999999.9999999999'),
  ],
  float: ['FLOAT', [...reals, '1e-45', '3.4028235e38']],
  double: ['DOUBLE', [...reals, ...signed('5e-324 1e300 1.7976931348623157e308')]],
  measure: ['DOUBLE', signed('0 0.25 0.1 1 1.5 3 59.9999999 60 1000.125 1767225600.1234567')],
  varchar: ['VARCHAR', texts],
  numeral: ['VARCHAR', numerals],
  timetext: ['VARCHAR', timeTexts],
  jsontext: [
    'VARCHAR',
    [
      ...documents,
      ...parts(
        `|{|[,]|[1 2]|{"a"}|{a:1}|01|1.|.5|+1|"a|"\\x"|"\\ud83d"|nul|True|1 1|inf|-nan|"\t"`,
      ),
    ],
  ],
  json: ['JSON', documents],
  blob: ['BLOB', parts(`|a|ab|\\x00|\\xFF\\xFE|\\xC3\\xA9|\\x22\\x27\\x5C~\\x7F`)],
  uuid: [
    'UUID',
    words(`00000000-0000-0000-0000-000000000000 7fffffff-0000-0000-0000-000000000001
      a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11`),
  ],
  date: ['DATE', [...days, '0044-03-15 (BC)', '5000000-01-01']],
  time: ['TIME', [...clocks, '24:00:00']],
  timestamp: ['TIMESTAMP', times],
  timestamptz: ['TIMESTAMPTZ', times],
  nanos: ['TIMESTAMP_NS', nanos],
  nanostz: ['TIMESTAMPTZ_NS', nanos],
  width: ['INTERVAL', widths],
  span: [
    'INTERVAL',
    parts('-1 month|1 month -1 day|-13 months 2 days 3.5 seconds|1 day -1 microsecond'),
  ],
  interval: [
    'INTERVAL',
    [
      ...widths,
      ...parts(`0 days|30 days|-1 day|-1 month|-90 minutes|1 day 1 hour|1 month -1 day|-13 months 2 days 3.5 seconds
        1 day -1 microsecond|1500 microseconds|2147483647 days|9223372036854775807 microseconds`),
    ],
  ],
  list: ['INTEGER[]', parts('[]|[1]|[1,2,3]|[3,null,1,3]|[null]|[1,2]|[2147483647,-1]')],
  texts: [
    'VARCHAR[]',
    parts(`[]|[a,b]|['', 'null', null, ' a', 'a,b', 'it\\'s', é]|[1,x]|[b,a,b]`),
  ],
  lists: ['DOUBLE[][]', parts('[]|[[]]|[[1,nan],null,[-0.0]]|[[1,nan],null,[0]]|[[null]]')],
  struct: [
    'STRUCT(a INTEGER, "B c" VARCHAR)',
    parts(`{a:1,"B c":x}|{a:null,"B c":'1'}|{a:300,"B c":null}`),
  ],
  map: ['MAP(VARCHAR, INTEGER)', parts(`{}|{a=1}|{b=2,a=null}|{'a,b'=300,é=1}`)],
} satisfies Record<string, readonly [type: string, values: readonly string[]]>;

export type Sort = keyof typeof edgeValues;
