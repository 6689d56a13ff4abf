/** The rules of the language that a new schema must follow, beyond its grammar. */
import { nearestName } from '@odradek/world/text';
import { Budget } from '../../model/limits.ts';
import { SchemaError } from '../../model/schema-error.ts';
import { optionText } from '../syntax/options.ts';
import {
  type Enum,
  FIELD_NUMBER_MAX,
  type Field,
  isEdition,
  joined,
  type Message,
  messagesIn,
  type ProtoFile,
  type Reservation,
  scalarTypes,
} from '../syntax/tree.ts';
import type { Symbols } from './symbols.ts';

/** Throws a `SchemaError`. */
export function checkFile(file: ProtoFile, symbols: Symbols): void {
  const budget = new Budget();
  checkScope(file, file.package);

  function checkScope(scope: ProtoFile | Message, fullName: string): void {
    for (const message of messagesIn(scope)) {
      const name = joined(fullName, message.name);
      checkNumbers(name, message.fields, message.reserved.flat(), { allowsAliases: false, budget });
      for (const field of message.fields) checkField(field, name);
      const names = new Set(message.fields.map((field) => field.name));
      for (const oneof of message.oneofs) {
        if (names.has(oneof.name)) fail(name, oneof, 'the name is used twice');
        names.add(oneof.name);
      }
      checkScope(message, name);
    }
    for (const field of scope.extends.flatMap(({ fields }) => fields)) checkField(field, fullName);
    for (const each of scope.enums) {
      const allowsAliases = optionText(each.options, 'allow_alias') === 'true';
      checkNumbers(joined(fullName, each.name), each.values, each.reserved.flat(), {
        allowsAliases,
        budget,
      });
      if (each.values.length === 0) fail(fullName, each, 'an enum needs at least one value');
    }
  }

  function checkField(field: Field, scope: string): void {
    const mistake = fieldMistake(field, file);
    if (mistake !== undefined) fail(scope, field, mistake);
    if (scalarTypes.has(field.type) || symbols.type(field.type, scope) !== undefined) return;
    const meant = nearestName(field.type, [...scalarTypes.keys()], 2);
    const advice =
      meant === undefined ? 'Declare it, or import its file.' : `Did you mean "${meant}"?`;
    fail(scope, field, `the type "${field.type}" is unknown. ${advice}`);
  }
}

function fieldMistake(
  { label, number, keyType, oneof }: Field,
  file: ProtoFile,
): string | undefined {
  if (number < 1 || number > FIELD_NUMBER_MAX || (number >= 19_000 && number < 20_000)) {
    return `field numbers go from 1 to ${FIELD_NUMBER_MAX}, without 19000 to 19999`;
  }
  if (keyType !== undefined && !(scalarTypes.has(keyType) && /32|64|bool|string/.test(keyType)))
    return 'the key of a map must be an integer, a bool or a string';
  if (keyType !== undefined && oneof !== undefined) return 'a oneof cannot contain a map';
  if (keyType !== undefined || oneof !== undefined)
    return label === undefined ? undefined : `a map or a member of a oneof cannot be ${label}`;
  if (isEdition(file))
    return label === undefined || label === 'repeated'
      ? undefined
      : `editions have features.field_presence instead of "${label}"`;
  if (file.syntax === 'proto3')
    return label === 'required' ? 'proto3 has no required fields' : undefined;
  return label === undefined
    ? 'proto2 needs optional, required or repeated here. Is syntax = "proto3"; missing?'
    : undefined;
}

function checkNumbers(
  scope: string,
  members: Enum['values'],
  reserved: readonly Reservation[],
  { allowsAliases, budget }: { allowsAliases: boolean; budget: Budget },
): void {
  const taken = new Set<string | number>();
  budget.spend((members.length * reserved.length) / 16);
  for (const member of members) {
    const { name, number } = member;
    if ((number | 0) !== number) fail(scope, member, 'the number has more than 32 bits');
    if (taken.has(name)) fail(scope, member, 'the name is used twice');
    if (taken.has(number) && !allowsAliases)
      fail(scope, member, `the number ${number} is used twice`);
    if (
      reserved.some((each) =>
        typeof each === 'string' ? each === name : each[0] <= number && number <= each[1],
      )
    ) {
      fail(scope, member, 'its name or number is reserved');
    }
    taken.add(name).add(number);
  }
}

function fail(scope: string, { name }: { readonly name: string }, message: string): never {
  throw new SchemaError('', `${joined(scope, name)}: ${message}`);
}
