/**
 * Parses JAAS configurations, in which Kafka stores logins: `org.….PlainLoginModule required
 * user_ann="secret";`, with one or several entries, and Java's login files. It does not interpret the
 * options of a module.
 *
 * Quotes, escapes and comments are those of java.io.StreamTokenizer; words may contain more characters.
 * Spec: KIP-85 (`sasl.jaas.config`), the JAAS login configuration file.
 */
import { PropertyError } from '../errors/errors.ts';

export interface JaasEntry {
  /** The name of a Java class. */
  readonly module: string;
  readonly options: ReadonlyMap<string, string>;
}

const flags: readonly string[] = ['required', 'requisite', 'sufficient', 'optional'];
const COMMENT = '\\/\\/[^\\r\\n]*|\\/\\*[^]*?(?:\\*\\/|$)';
const QUOTED = `"((?:[^"\\\\]|\\\\[^])*)"|'((?:[^'\\\\]|\\\\[^])*)'`;
const tokenForm = new RegExp(`(?:\\s|${COMMENT})*(?:${QUOTED}|([;=])|([^\\s;="']+)|$)`, 'y');
/** In a file, braces enclose the entries of a name. */
const fileTokenForm = new RegExp(
  `(?:\\s|${COMMENT})*(?:${QUOTED}|([;={}])|([^\\s;="'{}]+)|$)`,
  'y',
);
const escapes: Readonly<Record<string, string>> = {
  a: '\u0007',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

type Token = { readonly type: 'word' | 'mark'; readonly text: string };

/** Throws `PropertyError`, which never contains a value. */
export function parseJaas(text: string): readonly JaasEntry[] {
  const tokens = tokensOf(text, tokenForm);
  const entries: JaasEntry[] = [];
  for (let at = 0; at < tokens.length;) at = readEntry(tokens, at, entries);
  return entries;
}

/** The entries of a login file by name: `KafkaServer { … };`. Throws `PropertyError`. */
export function parseLogins(text: string): ReadonlyMap<string, readonly JaasEntry[]> {
  const tokens = tokensOf(text, fileTokenForm);
  const logins = new Map<string, readonly JaasEntry[]>();
  for (let at = 0; at < tokens.length;) {
    const name = wordAt(tokens, at);
    if (name === undefined || !isMark(tokens[at + 1], '{')) {
      throw new PropertyError('a login begins with its name and an opening brace');
    }
    const entries: JaasEntry[] = [];
    at += 2;
    while (!isMark(tokens[at], '}')) at = readEntry(tokens, at, entries);
    if (!isMark(tokens[at + 1], ';')) throw new PropertyError(`the login ${name} must end with };`);
    at += 2;
    logins.set(name, entries);
  }
  return logins;
}

/** The class names of Kafka's login modules. */
const moduleForms: Readonly<Record<string, RegExp>> = {
  PLAIN: /PlainLoginModule$/,
  'SCRAM-SHA-256': /ScramLoginModule$/,
  'SCRAM-SHA-512': /ScramLoginModule$/,
  OAUTHBEARER: /OAuthBearerLoginModule$/,
  GSSAPI: /Krb5LoginModule$/,
  AWS_MSK_IAM: /IAMLoginModule$/,
};

/** The entry for a mechanism if there are several. */
export function loginOf(logins: readonly JaasEntry[], mechanism: string): JaasEntry | undefined {
  const form = moduleForms[mechanism];
  return logins.find(({ module }) => form?.test(module) === true) ?? logins[0];
}

/** Returns the position of the next entry. */
function readEntry(tokens: readonly Token[], at: number, entries: JaasEntry[]): number {
  const module = wordAt(tokens, at);
  if (module === undefined) throw new PropertyError('Login module not specified in JAAS config');
  const flag = wordAt(tokens, at + 1);
  if (flag === undefined) {
    throw new PropertyError('Login module control flag not specified in JAAS config');
  }
  if (!flags.includes(flag.toLowerCase())) {
    throw new PropertyError(`Invalid login module control flag '${flag}' in JAAS config`);
  }
  const options = new Map<string, string>();
  const next = readOptions(tokens, at + 2, options);
  entries.push({ module, options });
  return next;
}

function readOptions(tokens: readonly Token[], from: number, options: Map<string, string>): number {
  let at = from;
  for (;;) {
    const token = tokens[at];
    if (token === undefined) {
      throw new PropertyError('JAAS config entry not terminated by semi-colon');
    }
    if (isMark(token, ';')) return at + 1;
    const value = wordAt(tokens, at + 2);
    if (token.type !== 'word' || !isMark(tokens[at + 1], '=') || value === undefined) {
      throw new PropertyError(`Value not specified for key '${token.text}' in JAAS config`);
    }
    options.set(token.text, value);
    at += 3;
  }
}

function isMark(token: Token | undefined, text: string): boolean {
  return token?.type === 'mark' && token.text === text;
}

function wordAt(tokens: readonly Token[], at: number): string | undefined {
  const token = tokens[at];
  return token?.type === 'word' ? token.text : undefined;
}

function tokensOf(text: string, form: RegExp): Token[] {
  const tokens: Token[] = [];
  form.lastIndex = 0;
  while (form.lastIndex < text.length) {
    const at = form.lastIndex;
    const match = form.exec(text);
    if (match === null) {
      throw new PropertyError(`JAAS config cannot be read at character ${at + 1}`);
    }
    const [, double, single, mark, word] = match;
    const value = double ?? single;
    if (value !== undefined) tokens.push({ type: 'word', text: unescaped(value) });
    else if (mark !== undefined) tokens.push({ type: 'mark', text: mark });
    else if (word !== undefined) tokens.push({ type: 'word', text: word });
  }
  return tokens;
}

/** `\t` is a tab, `\101` an A, and any other escaped character stands for itself. */
function unescaped(text: string): string {
  return text.replace(/\\([0-3][0-7]{0,2}|[4-7][0-7]?|[^])/g, (_, escaped: string) =>
    /^[0-7]/.test(escaped)
      ? String.fromCharCode(Number.parseInt(escaped, 8))
      : (escapes[escaped] ?? escaped),
  );
}
