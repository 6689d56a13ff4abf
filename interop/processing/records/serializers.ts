/** Writes a history in Confluent's wire format, with the libraries avsc and protobufjs. */
import assert from 'node:assert/strict';
import avro from 'avsc';
import protobuf from 'protobufjs';
import type { Field, History, Value, Version, Write } from './model.ts';

const HOME = 'eu';
const avroTypes = {
  int: 'int',
  long: 'long',
  text: 'string',
  decimal: { type: 'bytes', logicalType: 'decimal', precision: 12, scale: 2 },
};
const protobufTypes = { int: 'int32', long: 'int64', text: 'string', decimal: 'string' };

export class Serializers {
  readonly #history: History;
  readonly #subjectsUrl: string;
  readonly #ids = new Map<string, number>();

  constructor(history: History, registryUrl: string, topic: string) {
    this.#history = history;
    this.#subjectsUrl = `${registryUrl}/subjects/${topic}`;
  }

  async key(write: Write): Promise<Buffer> {
    const { keyKind, format } = this.#history;
    if (keyKind === 'text') return Buffer.from(`key ${write.id}`);
    if (keyKind === 'long') return Buffer.from(write.id.toString(16).padStart(16, '0'), 'hex');
    const { type, hasTenant, note } = write.version.key;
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
      nativeOf(field, values.get(field.id) ?? null),
    ]);
    return this.#encode('value', this.valueSchema(version), Object.fromEntries(row));
  }

  valueSchema({ fields }: Version): string {
    if (this.#history.format === 'protobuf') {
      const lines = fields.map(
        ({ id, names, type }) => `${protobufTypes[type]} ${names[0]} = ${id};`,
      );
      return `syntax = "proto3"; message Row { ${lines.join(' ')} }`;
    }
    const own = fields.map(({ names: [name, ...aliases], type, fallback }) => ({
      ...{ name, aliases, default: fallback },
      type: fallback === null ? ['null', avroTypes[type]] : avroTypes[type],
    }));
    return JSON.stringify({ type: 'record', name: 'Row', fields: own });
  }

  async #encode(part: 'key' | 'value', schema: string, value: object): Promise<Buffer> {
    const isAvro = this.#history.format === 'avro';
    const prefix = Buffer.alloc(isAvro ? 5 : 6);
    prefix.writeInt32BE(this.#ids.get(schema) ?? (await this.#register(part, schema, isAvro)), 1);
    if (isAvro)
      return Buffer.concat([prefix, avro.Type.forSchema(JSON.parse(schema)).toBuffer(value)]);
    const type = protobuf.parse(schema, { keepCase: true }).root.lookupType('Row');
    return Buffer.concat([prefix, type.encode(type.fromObject(value)).finish()]);
  }

  async #register(part: string, schema: string, isAvro: boolean): Promise<number> {
    const response = await fetch(`${this.#subjectsUrl}-${part}/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema, schemaType: isAvro ? 'AVRO' : 'PROTOBUF' }),
    });
    const answer = (await response.json()) as { id: number };
    assert.ok(response.ok, JSON.stringify(answer));
    this.#ids.set(schema, answer.id);
    return answer.id;
  }
}

function nativeOf({ type }: Field, value: Value): unknown {
  if (value === null || type === 'text') return value;
  if (type !== 'decimal') return Number(value);
  const cents = Number(value.replace('.', ''));
  const bytes = Buffer.alloc(Math.abs(cents) < 128 ? 1 : 2);
  bytes.writeIntBE(cents, 0, bytes.length);
  return bytes;
}
