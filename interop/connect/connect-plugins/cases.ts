/** Configurations of plugins, each with the records that it is given. */
export interface Case {
  readonly name: string;
  readonly config: Readonly<Record<string, string>>;
  /** For `JsonConverter` with schemas. */
  readonly input: string | null;
}

const logical = (type: string, name: string) => ({
  type,
  name: `org.apache.kafka.connect.data.${name}`,
  version: 1,
});
const struct = (fields: Record<string, object>) => ({
  type: 'struct',
  fields: Object.entries(fields).map(([field, schema]) => ({ ...schema, field })),
});
const envelope = (schema: object | null, payload: unknown): string =>
  JSON.stringify({ schema, payload }).replace('"BIG"', '9007199254740993');

const order = {
  ...struct({
    id: { type: 'int32' },
    big: { type: 'int64' },
    item: { type: 'string' },
    count: { type: 'string' },
    weight: { type: 'double' },
    paid: { type: 'boolean' },
    note: { type: 'string', optional: true, default: 'none' },
    price: { ...logical('bytes', 'Decimal'), parameters: { scale: '2' } },
    day: logical('int32', 'Date'),
    at: logical('int64', 'Timestamp'),
    when: { type: 'string' },
    raw: { type: 'bytes' },
    tags: { type: 'array', items: { type: 'string' } },
    to: { ...struct({ city: { type: 'string' }, 'zip.code': { type: 'int16' } }), optional: true },
  }),
  name: 'Order',
};
const payload = {
  id: 300,
  big: 'BIG',
  item: 'Spüle "7"',
  count: '12',
  weight: -2.5,
  paid: true,
  note: null,
  price: '+x4=',
  day: 19_675,
  at: 1_700_000_000_123,
  when: '14 Nov 2023 10:13:20 PM +0130',
  raw: 'AAH/',
  tags: ['a', 'b'],
  to: { city: 'Prag', 'zip.code': 110 },
};
const numberMap = { type: 'map', keys: { type: 'int8' }, values: { type: 'string' } };
const scalars = [
  null,
  envelope({ type: 'string' }, '42'),
  envelope({ type: 'int64' }, 1_700_000_000),
  envelope({ type: 'double' }, 3e10),
];
const records = [
  ...scalars,
  envelope(order, payload),
  envelope({ ...order, optional: true }, { ...payload, to: null, note: 'x' }),
  envelope(null, payload),
  envelope(struct({ id: numberMap }), { id: [[1, 'a']] }),
];

/** Settings are separated by `;`. */
const transforms: Readonly<Record<string, readonly string[]>> = {
  Cast$Value: [
    'spec=id:int8,count:int64,weight:int32,paid:string,big:string',
    'spec=at:string,day:int32,raw:string,id:boolean,paid:float64,note:boolean,other:int8',
    'spec=price:float64',
    'spec=price:int32',
    'spec=item:int32',
    'spec=string',
    'spec=int16',
    'spec=id:date',
  ],
  Cast$Key: ['spec=id:string;replace.null.with.default=false'],
  DropHeaders: ['headers=trace', 'headers=other'],
  ExtractField$Key: ['field=note', 'field=other', 'field=to.`zip.code`;field.syntax.version=V2'],
  Filter: [''],
  Flatten$Value: ['', 'delimiter=_'],
  HeaderFrom$Value: [
    'fields=big,note,price,day,at,raw,tags;headers=a,b,c,d,e,f,g;operation=move',
    'fields=item;headers=a;operation=copy',
    'fields=id;headers=a,b;operation=copy',
  ],
  HoistField$Value: ['field=all'],
  InsertField$Value: [
    'topic.field=t!;partition.field=p;offset.field=o?;timestamp.field=ts;static.field=s;static.value=v',
    'topic.field=id',
    '',
  ],
  InsertHeader: ['text', '007', '1.5', 'true', '[1, 2]', '2023-11-14'].map(
    (value) => `header=h;value.literal=${value}`,
  ),
  MaskField$Value: [
    'fields=id,item,paid,note,at,tags,weight',
    'fields=id,item;replacement=9',
    'fields=to',
    'fields=paid;replacement=9',
  ],
  RegexRouter: [
    'regex=(\\w+)\\.(?<table>.*);replacement=${table}-$1-$0',
    'regex=orders;replacement=x',
    'regex=(;replacement=x',
  ],
  ReplaceField$Value: ['exclude=to,raw;renames=id:key', 'include=id,note', 'renames=id'],
  SetSchemaMetadata$Value: ['schema.name=New;schema.version=3', ''],
  TimestampConverter$Value: [
    "field=at;target.type=string;format=EEE, d MMMM yy 'at' HH:mm:ss.SSSXXX",
    'field=when;target.type=unix;unix.precision=nanoseconds;format=dd MMM yyyy hh:mm:ss a Z',
    'field=item;target.type=unix;format=yyyyMMdd',
    'target.type=Timestamp;unix.precision=seconds',
    'target.type=Date',
    'target.type=Time',
    'target.type=string',
  ],
  TimestampRouter: ['', 'topic.format=${timestamp}_${topic};timestamp.format=yyyy-MM-dd-HH'],
  ValueToKey: [
    'fields=id,note',
    'fields=other',
    'fields=id,to.city,to.`zip.code`;field.syntax.version=V2',
    'fields=to.other;field.syntax.version=V2',
    'fields=id.other;field.syntax.version=V2',
  ],
  'predicates.HasHeaderKey': ['name=trace', 'name=other'],
  'predicates.RecordIsTombstone': [''],
  'predicates.TopicNameMatches': ['pattern=shop\\..*', 'pattern=shop'],
};

/** Known differences: Java names only structs, and takes no `double` as a time. We accept both. */
const refusedOnlyByJava: Readonly<Record<string, readonly Case['input'][]>> = {
  SetSchemaMetadata$Value: scalars.slice(1),
  TimestampConverter$Value: scalars.slice(-1),
};

const numbers = {
  Short: ['int16', -2],
  Integer: ['int32', -2],
  Long: ['int64', 'BIG'],
  Float: ['float', 1.5],
  Double: ['double', 0.1],
  Boolean: ['boolean', true],
  ByteArray: ['bytes', 'AAH/'],
};

export const cases: readonly Case[] = [
  ...Object.entries(transforms).flatMap(([name, configs]) =>
    casesOf(`transforms.${name}`, configs, records).filter(
      ({ input }) => !refusedOnlyByJava[name]?.includes(input),
    ),
  ),
  ...casesOf('json.JsonConverter', ['', 'schemas.enable=false', 'decimal.format=numeric'], records),
  ...casesOf(
    'storage.StringConverter',
    ['', 'converter.encoding=UTF-16LE'],
    [...scalars, records.at(-1) ?? null],
  ),
  ...Object.entries(numbers).flatMap(([name, [type, value]]) =>
    casesOf(
      `converters.${name}Converter`,
      [''],
      [null, envelope({ type }, value), envelope({ type: 'string' }, 'a')],
    ),
  ),
];

function casesOf(
  name: string,
  configs: readonly string[],
  inputs: readonly Case['input'][],
): Case[] {
  return configs.flatMap((text) => {
    const config = Object.fromEntries(
      text.split(';').flatMap((pair) => (pair === '' ? [] : [pair.split('=')])),
    );
    return inputs.map((input) => ({ name: `org.apache.kafka.connect.${name}`, config, input }));
  });
}
