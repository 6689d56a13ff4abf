/** Writes a history in Confluent's wire format, with the libraries avsc and protobufjs, or as JSON. */
import avro from 'avsc';
import protobuf from 'protobufjs';
import {
  type Field,
  type History,
  microsOf,
  type Value,
  type Version,
  type Write,
} from './model.ts';
import { ask } from './platform.ts';

const HOME = 'eu';
const avroTypes = {
  int: 'int',
  long: 'long',
  text: 'string',
  decimal: { type: 'bytes', logicalType: 'decimal', precision: 12, scale: 2 },
  time: { type: 'long', logicalType: 'timestamp-micros' },
};
const protobufTypes = {
  int: 'int32',
  long: 'int64',
  text: 'string',
  decimal: 'string',
  time: 'google.protobuf.Timestamp',
};
const jsonTypes = {
  int: { type: 'integer' },
  long: { type: 'integer' },
  text: { type: 'string' },
  decimal: { type: 'number' },
  time: { type: 'string', format: 'date-time' },
};
const schemaTypes: Readonly<Record<string, string>> = {
  avro: 'AVRO',
  protobuf: 'PROTOBUF',
  'json schema': 'JSON',
};

export class Serializers {
  readonly #history: History;
  readonly #registryUrl: string;
  readonly #topic: string;
  readonly #ids = new Map<string, number>();

  constructor(history: History, registryUrl: string, topic: string) {
    this.#history = history;
    this.#registryUrl = registryUrl;
    this.#topic = topic;
  }

  async key(write: Write): Promise<Buffer> {
    const { keyKind, format } = this.#history;
    if (keyKind === 'text') return Buffer.from(`key ${write.id}`);
    if (keyKind === 'long') return Buffer.from(write.id.toString(16).padStart(16, '0'), 'hex');
    const { type, hasTenant, note } = write.version.key;
    if (format === 'json schema') {
      const properties = { id: jsonTypes.long, ...(hasTenant && { tenant: jsonTypes.text }) };
      const schema = JSON.stringify({ type: 'object', description: note, properties });
      return this.#encode('key', schema, { tenant: write.tenant, id: write.id });
    }
    const key = {
      id: write.id,
      ...(hasTenant && { tenant: write.tenant ?? (format === 'avro' ? HOME : '') }),
    };
    if (format === 'protobuf')
      return this.#encode(
        'key',
        `syntax = "proto3"; message Row { ${protobufTypes[type]} id = 1; ${hasTenant ? 'string tenant = 2;' : ''} }`,
        key,
      );
    const fields = [
      { name: 'id', type, doc: note },
      ...(hasTenant ? [{ name: 'tenant', type: 'string', default: HOME }] : []),
    ];
    return this.#encode('key', JSON.stringify({ type: 'record', name: 'Key', fields }), key);
  }

  async value({ version, values }: Write): Promise<Buffer | null> {
    if (values === undefined) return null;
    const row = version.fields.map((field) => [
      field.names[0],
      nativeOf(this.#history, field, values.get(field.id) ?? null),
    ]);
    return this.#encode('value', this.valueSchema(version), Object.fromEntries(row));
  }

  valueSchema({ fields, renamedId }: Version): string {
    if (this.#history.format === 'protobuf') {
      const lines = fields.map(
        ({ id, names, type }) => `${protobufTypes[type]} ${names[0]} = ${id};`,
      );
      return `syntax = "proto3"; import "google/protobuf/timestamp.proto"; message Row { ${lines.join(' ')} }`;
    }
    if (this.#history.format === 'json schema') {
      const properties = Object.fromEntries(
        fields.map(({ names, type }) => [names[0], jsonTypes[type]]),
      );
      return JSON.stringify({ type: 'object', properties });
    }
    const own = fields.map(({ id, names, type, fallback, laterDefault }) => ({
      name: names[0],
      aliases: id === renamedId ? names.slice(1, 2) : [],
      default: laterDefault ?? fallback,
      type: fallback === null ? ['null', avroTypes[type]] : avroTypes[type],
    }));
    return JSON.stringify({ type: 'record', name: 'Row', fields: own });
  }

  async #encode(part: 'key' | 'value', schema: string, value: object): Promise<Buffer> {
    const { format } = this.#history;
    const prefix = Buffer.alloc(format === 'protobuf' ? 6 : 5);
    prefix.writeInt32BE(this.#ids.get(schema) ?? (await this.#register(part, schema)), 1);
    if (format === 'json schema')
      return Buffer.concat([prefix, Buffer.from(JSON.stringify(value))]);
    if (format === 'avro')
      return Buffer.concat([prefix, avro.Type.forSchema(JSON.parse(schema)).toBuffer(value)]);
    const root = protobuf.Root.fromJSON(
      protobuf.common.get('google/protobuf/timestamp.proto') ?? {},
    );
    const type = protobuf.parse(schema, root, { keepCase: true }).root.lookupType('Row');
    return Buffer.concat([prefix, type.encode(type.fromObject(value)).finish()]);
  }

  async #register(part: string, schema: string): Promise<number> {
    const { format } = this.#history;
    // No level of compatibility lets a JSON schema both gain and lose properties.
    if (format === 'json schema')
      await ask(
        `${this.#registryUrl}/config/${this.#topic}-${part}`,
        { compatibility: 'NONE' },
        'PUT',
      );
    const url = `${this.#registryUrl}/subjects/${this.#topic}-${part}/versions`;
    const answer: { id: number } = JSON.parse(
      await ask(url, { schema, schemaType: schemaTypes[format] }),
    );
    this.#ids.set(schema, answer.id);
    return answer.id;
  }
}

function nativeOf({ format }: History, { type }: Field, value: Value): unknown {
  if (value === null || type === 'text') return value;
  if (type === 'time') {
    if (format !== 'protobuf') return format === 'avro' ? microsOf(value) : `${value}Z`;
    return { seconds: Math.floor(microsOf(value) / 1e6), nanos: 1000 * Number(value.slice(20)) };
  }
  if (type !== 'decimal') return Number(value);
  const cents = Number(value.replace('.', ''));
  const bytes = Buffer.alloc(Math.abs(cents) < 128 ? 1 : 2);
  bytes.writeIntBE(cents, 0, bytes.length);
  return bytes;
}
