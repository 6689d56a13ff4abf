/** Moves past an encoded value and checks it, without building it. */
import { checkUtf8 } from '../../model/bytes.ts';
import { ValueError } from '../../model/value-error.ts';
import type { ArraySchema, AvroSchema, MapSchema, RecordSchema } from '../schema/schema.ts';
import type { Input } from './input.ts';

export function skip(schema: AvroSchema, input: Input): void {
  switch (schema.type) {
    case 'string':
      return skipString(input);
    case 'union':
      return skip(input.choice(schema.branches), input);
    case 'record':
      return skipRecord(schema, input);
    case 'array':
    case 'map':
      return skipBlocks(schema, input);
    case 'null':
      return;
    case 'boolean':
      return void input.boolean();
    case 'int':
      return void input.int();
    case 'long':
      return void input.long();
    case 'float':
      return void input.take(4);
    case 'double':
      return void input.take(8);
    case 'bytes':
      return void input.take(input.int());
    case 'fixed':
      return void input.take(schema.size);
    case 'enum':
      return void input.choice(schema.symbols);
  }
}

function skipString(input: Input): void {
  checkUtf8(input.bytes, input.take(input.int()), input.position);
}

function skipRecord({ fields }: RecordSchema, input: Input): void {
  input.enterRecord(fields.length);
  for (const field of fields) {
    try {
      skip(field.schema, input);
    } catch (error) {
      throw ValueError.within(field.name, error);
    }
  }
  input.leaveRecord();
}

function skipBlocks(schema: ArraySchema | MapSchema, input: Input): void {
  const items = schema.type === 'map' ? schema.values : schema.items;
  for (let count = input.block(); count > 0; count = input.block()) {
    while (count-- > 0) {
      if (schema.type === 'map') skipString(input);
      skip(items, input);
    }
  }
}
