/** Parses proto2, proto3 and editions (https://protobuf.dev/reference/protobuf/). */
import { parseList, parseOption } from './options.ts';
import { NESTING_MAX, Tokens } from './tokens.ts';
import type {
  Enum,
  Field,
  Message,
  Method,
  Option,
  ProtoFile,
  Range,
  Reservation,
  Scope,
  Service,
} from './tree.ts';

const SHARING_RANGES_MAX = 8;

const versions = { syntax: ['proto2', 'proto3'], edition: ['2023', '2024'] };

/** Throws a `SchemaError` with line and column. */
export function parseProto(text: string): ProtoFile {
  const tokens = new Tokens(text);
  if (tokens.current === '' || tokens.current === ';') tokens.expected('a Protobuf schema');
  const file: ProtoFile = {
    ...emptyScope(),
    syntax: syntax(tokens),
    package: '',
    imports: [],
    services: [],
  };
  while (tokens.current !== '') {
    if (tokens.accept(';') || declaration(tokens, file)) continue;
    if (tokens.accept('service')) file.services.push(service(tokens));
    else if (tokens.accept('import')) {
      const modifier = tokens.accept('public', 'weak', 'option');
      file.imports.push({ modifier, path: ended(tokens, tokens.string().toString()) });
    } else if (file.package === '' && tokens.accept('package')) {
      file.package = ended(tokens, tokens.dottedName());
      if (file.package.split('.').length > NESTING_MAX)
        tokens.fail('the package has too many parts');
    } else tokens.expected('message, enum, import, option, extend or service');
  }
  return file;
}

function emptyScope(): Scope {
  return { options: [], messages: [], enums: [], extends: [] };
}

function ended<Statement>(tokens: Tokens, statement: Statement): Statement {
  tokens.expect(';');
  return statement;
}

function syntax(tokens: Tokens): string | undefined {
  const keyword = tokens.accept('syntax', 'edition');
  if (keyword === undefined) return undefined;
  tokens.expect('=');
  const known = keyword === 'syntax' ? versions.syntax : versions.edition;
  const version = tokens.string().toString();
  if (!known.includes(version)) tokens.fail(`the ${keyword} must be "${known.join('" or "')}"`);
  return ended(tokens, version);
}

/** Returns whether there was one. */
function declaration(tokens: Tokens, scope: Scope): boolean {
  if (option(tokens, scope.options)) return true;
  const hasVisibility =
    /^(export|local)$/.test(tokens.current) &&
    /^(message|enum)$/.test(tokens.peek()) &&
    tokens.peek(2) !== '=';
  const visibility = hasVisibility ? tokens.next() : undefined;
  if (tokens.accept('message'))
    scope.messages.push({ ...message(tokens, tokens.identifier()), visibility });
  else if (tokens.accept('enum')) scope.enums.push({ ...enumeration(tokens), visibility });
  else if (tokens.accept('extend')) {
    const fields: Field[] = [];
    scope.extends.push({ type: tokens.dottedName(), fields });
    tokens.block(() => fields.push(field(tokens)));
  } else return false;
  return true;
}

/** Returns whether there was one. */
function option(tokens: Tokens, options: Option[]): boolean {
  if (!tokens.accept('option')) return false;
  options.push(ended(tokens, parseOption(tokens)));
  return true;
}

function inlineOptions(tokens: Tokens): Option[] {
  return tokens.current === '[' ? parseList(tokens, parseOption) : [];
}

function message(tokens: Tokens, name: string): Message {
  const result: Message = {
    ...emptyScope(),
    name,
    fields: [],
    oneofs: [],
    reserved: [],
    extensions: [],
  };
  tokens.block(() => {
    if (declaration(tokens, result)) return;
    if (tokens.accept('reserved')) result.reserved.push(reservations(tokens));
    else if (tokens.accept('oneof')) oneof(tokens, result);
    else if (tokens.accept('extensions')) {
      const ranges = tokens.separated(',', () => range(tokens));
      const options = ended(tokens, inlineOptions(tokens));
      // Descriptors and normalized texts repeat the options for each range.
      if (options.length > 0 && ranges.length > SHARING_RANGES_MAX)
        tokens.fail(`at most ${SHARING_RANGES_MAX} ranges can share options`);
      result.extensions.push({ ranges, options });
    } else result.fields.push(field(tokens));
  });
  return result;
}

function oneof(tokens: Tokens, { fields, oneofs }: Message): void {
  const name = tokens.identifier();
  const options: Option[] = [];
  oneofs.push({ name, options });
  tokens.block(() => {
    if (!option(tokens, options)) fields.push({ ...field(tokens), oneof: name });
  });
}

function field(tokens: Tokens): Field {
  const label = tokens.accept('optional', 'required', 'repeated');
  let type = tokens.dottedName();
  let keyType: string | undefined;
  if (type === 'map' && tokens.accept('<')) {
    keyType = tokens.dottedName();
    tokens.expect(',');
    type = tokens.dottedName();
    tokens.expect('>');
  }
  const { name, number, options } = numbered(tokens);
  if (type !== 'group' || tokens.current !== '{')
    return ended(tokens, { label, type, keyType, name, number, options });
  return {
    label,
    type: name,
    name: name.toLowerCase(),
    number,
    options,
    group: message(tokens, name),
  };
}

function numbered(tokens: Tokens): Enum['values'][number] {
  const name = tokens.identifier();
  tokens.expect('=');
  return { name, number: tokens.integer(), options: inlineOptions(tokens) };
}

function enumeration(tokens: Tokens): Enum {
  const result: Enum = { name: tokens.identifier(), values: [], options: [], reserved: [] };
  tokens.block(() => {
    if (tokens.accept('reserved')) result.reserved.push(reservations(tokens));
    else if (!option(tokens, result.options)) result.values.push(ended(tokens, numbered(tokens)));
  });
  return result;
}

function reservations(tokens: Tokens): Reservation[] {
  const list = tokens.separated(',', () => {
    if (tokens.isString) return tokens.string().toString();
    return /^[-\d]/.test(tokens.current) ? range(tokens) : tokens.identifier();
  });
  return ended(tokens, list);
}

function range(tokens: Tokens): Range {
  const first = tokens.integer();
  if (!tokens.accept('to')) return [first, first];
  return [first, tokens.accept('max') ? Infinity : tokens.integer()];
}

function service(tokens: Tokens): Service {
  const result: Service = { name: tokens.identifier(), options: [], methods: [] };
  tokens.block(() => {
    if (!option(tokens, result.options)) result.methods.push(method(tokens));
  });
  return result;
}

function method(tokens: Tokens): Method {
  tokens.expect('rpc');
  const [name, input] = [tokens.identifier(), parameter(tokens)];
  tokens.expect('returns');
  const result: Method = { name, input, output: parameter(tokens), options: [] };
  if (!tokens.accept(';'))
    tokens.block(() => option(tokens, result.options) || tokens.expected('an option'));
  return result;
}

function parameter(tokens: Tokens): Method['input'] {
  tokens.expect('(');
  const result = { isStream: tokens.accept('stream') !== undefined, type: tokens.dottedName() };
  tokens.expect(')');
  return result;
}
