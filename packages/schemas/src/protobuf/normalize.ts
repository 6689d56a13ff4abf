/**
 * Removes the differences that do not matter: sorts fields, imports and options, and qualifies all
 * names. Messages keep their order, since records name them by index.
 */
import { Budget } from '../model/limits.ts';
import type { Symbols } from './linking/symbols.ts';
import { entriesOf, isMapEntry, itemsOf, optionText, wholeValue } from './syntax/options.ts';
import { integerOf } from './syntax/tokens.ts';
import {
  camelCase,
  type Field,
  joined,
  type Message,
  type Option,
  type OptionEntry,
  type OptionValue,
  type ProtoFile,
  type Reservation,
  type Scope,
} from './syntax/tree.ts';

export function normalized(file: ProtoFile, symbols: Symbols): ProtoFile {
  return new Normalizer(symbols).file(file);
}

class Normalizer {
  readonly #symbols: Symbols;
  readonly #budget = new Budget();

  constructor(symbols: Symbols) {
    this.#symbols = symbols;
  }

  file(file: ProtoFile): ProtoFile {
    const scope = file.package;
    return {
      ...this.#scope(file, scope),
      syntax: file.syntax === 'proto2' ? undefined : file.syntax,
      package: scope,
      imports: sortedBy(
        new Map(file.imports.map((each) => [each.path, each])).values(),
        ({ path }) => path,
      ),
      services: file.services.map((service) => ({
        name: service.name,
        options: this.#options(service.options, scope),
        methods: service.methods.map(({ name, input, output, options }) => ({
          name,
          input: { ...input, type: this.#symbols.qualify(input.type, scope) },
          output: { ...output, type: this.#symbols.qualify(output.type, scope) },
          options: this.#options(options, scope),
        })),
      })),
    };
  }

  #scope(declared: Scope, scope: string): Scope {
    const extended = Map.groupBy(declared.extends, ({ type }) =>
      this.#symbols.qualify(type, scope),
    );
    return {
      options: this.#options(declared.options, scope),
      messages: declared.messages
        .filter((each) => !isMapEntry(each))
        .map((each) => this.#message(each, scope)),
      enums: declared.enums.map((each) => ({
        ...each,
        options: this.#options(each.options, scope),
        reserved: sortedReservations(each.reserved),
        values: sortedBy(
          sortedBy(each.values, ({ name }) => name),
          ({ number }) => number,
        ).map((value) => ({ ...value, options: this.#options(value.options, scope) })),
      })),
      extends: Array.from(extended, ([type, blocks]) => ({
        type,
        fields: this.#fields(
          blocks.flatMap(({ fields }) => fields),
          scope,
        ),
      })),
    };
  }

  #message(message: Message, outer: string): Message {
    const scope = joined(outer, message.name);
    const fields = this.#fields(message.fields, scope);
    const oneofs = new Map(message.oneofs.map(({ name, options }) => [name, options]));
    const ranges = message.extensions.flatMap((each) =>
      each.ranges.map((range) => ({ range, options: each.options })),
    );
    return {
      ...message,
      ...this.#scope(message, scope),
      fields,
      oneofs: Array.from(new Set(fields.flatMap(({ oneof }) => oneof ?? [])), (name) => ({
        name,
        options: this.#options(oneofs.get(name) ?? [], scope),
      })),
      reserved: sortedReservations(message.reserved),
      extensions: sortedBy(ranges, ({ range }) => range[0]).map(({ range, options }) => ({
        ranges: [range],
        options: this.#options(options, scope),
      })),
    };
  }

  #fields(fields: readonly Field[], scope: string): Field[] {
    return sortedBy(fields, ({ number }) => number).map((field) => ({
      ...this.#symbols.resolved(field, scope),
      options: this.#options(
        field.options.filter(
          (option) => optionText([option], 'json_name') !== camelCase(field.name),
        ),
        scope,
      ),
      group: field.group && this.#message(field.group, scope),
    }));
  }

  /** `(a).x = 1, (a).y = 2` becomes `(a) = { x: 1, y: 2 }`. */
  #options(options: readonly Option[], scope: string): Option[] {
    const byExtension = Map.groupBy(options, (option) => this.#symbols.extension(option, scope));
    const all = [...byExtension].flatMap(([declared, same]): Option[] => {
      if (declared === undefined)
        return same.map(({ path, value }) => ({
          path,
          value: this.#merged([value], undefined, scope),
        }));
      const { fullName, extension } = declared;
      const value = this.#merged(
        same.map((each) => this.#symbols.qualifiedValue(wholeValue(each), scope)),
        extension,
        fullName,
      );
      return itemsOf(value).map((item) => ({ path: [`(${fullName})`], value: item }));
    });
    return sortedBy(all, ({ path }) => path.join('.').replace(/[()]/g, ''));
  }

  /** All the values that were given to one field of an option. */
  #merged(values: readonly OptionValue[], field: Field | undefined, scope: string): OptionValue {
    const items = values.flatMap(itemsOf);
    const last = items.at(-1);
    const isSingular =
      field !== undefined && field.label !== 'repeated' && field.keyType === undefined;
    if (last === undefined || (items.length > 1 && !isSingular))
      return { kind: 'list', items: items.map((item) => this.#merged([item], field, scope)) };
    if (last.kind === 'word') return { kind: 'word', text: normalNumber(last.text) };
    if (last.kind !== 'message') return last;
    const type = field && this.#symbols.type(field.type, scope);
    const entries = Array.from(
      Map.groupBy(items.flatMap(entriesOf), ([key]) => key),
      ([key, same]): OptionEntry => {
        this.#budget.spend((type?.message?.fields.length ?? 0) / 16);
        const inner = type?.message?.fields.find(({ name }) => name === key);
        return [
          key,
          this.#merged(
            same.map(([, value]) => value),
            inner,
            type?.fullName ?? scope,
          ),
        ];
      },
    );
    return {
      kind: 'message',
      entries: sortedBy(
        entries.filter(([, value]) => itemsOf(value).length > 0),
        ([key]) => key,
      ),
    };
  }
}

function normalNumber(text: string): string {
  const float = Number.parseFloat(text);
  return String(integerOf(text) ?? (Number.isFinite(float) ? float : text));
}

function sortedReservations(statements: readonly Reservation[][]): Reservation[][] {
  const all = statements.flat();
  const ranges = sortedBy(
    all.filter((each) => typeof each !== 'string'),
    ([first]) => first,
  );
  return [...ranges, ...all.filter((each) => typeof each === 'string').sort()].map((each) => [
    each,
  ]);
}

function sortedBy<Item>(items: Iterable<Item>, keyOf: (item: Item) => string | number): Item[] {
  return Array.from(items, (item) => ({ item, key: keyOf(item) }))
    .sort((a, b) => Number(a.key > b.key) - Number(a.key < b.key))
    .map(({ item }) => item);
}
