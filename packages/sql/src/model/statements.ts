/** Finds the words of a text without parsing it: enough to split a script and to tell its statements apart. */

export interface Token {
  /** A `name` is quoted. `unclosed` is a text, name or comment that the input does not end. */
  readonly kind: 'word' | 'name' | 'text' | 'parameter' | 'symbol' | 'unclosed';
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** Tried in order. Comments and white space have no kind. */
const patterns: readonly (readonly [Token['kind'] | undefined, RegExp])[] = [
  [undefined, /\s+|--[^\n\r]*/y],
  ['text', /[eE]'[^'\\]*(?:(?:\\[^]|'')[^'\\]*)*'|'[^']*(?:''[^']*)*'/y],
  ['text', /(\$(?:[\p{L}_][\p{L}\d_]*)?\$)[^]*?\1/uy],
  ['name', /"[^"]*(?:""[^"]*)*"/y],
  ['unclosed', /(?:[eE]?'|"|\$(?:[\p{L}_][\p{L}\d_]*)?\$)[^]*/uy],
  ['parameter', /\$\d+/y],
  ['word', /[\w\P{ASCII}][\w$\P{ASCII}]*/uy],
  ['symbol', /[^]/y],
];

/** Leaves out comments. A number is a word. */
export function tokensOf(text: string): Token[] {
  const tokens: Token[] = [];
  for (let start = 0; start < text.length;) {
    const { kind, end } = text.startsWith('/*', start)
      ? commentAt(text, start)
      : matchAt(text, start);
    if (kind !== undefined) tokens.push({ kind, text: text.slice(start, end), start, end });
    start = end;
  }
  return tokens;
}

export interface ScriptStatement {
  /** Without its semicolon. */
  readonly text: string;
  readonly start: number;
}

/** Leaves out empty statements. */
export function statementsOf(script: string): ScriptStatement[] {
  const statements: ScriptStatement[] = [];
  let span: { start: number; end: number } | undefined;
  const finish = (): void => {
    if (span) statements.push({ text: script.slice(span.start, span.end), start: span.start });
    span = undefined;
  };
  for (const { text, start, end } of tokensOf(script)) {
    if (text === ';') finish();
    else span = { start: span?.start ?? start, end };
  }
  finish();
  return statements;
}

export function isSubscription(statement: string): boolean {
  return /^subscribe\b/i.test(statementsOf(statement)[0]?.text ?? '');
}

/** What a word or a quoted name stands for. */
export function nameOf({ kind, text }: Token): string {
  return kind === 'name' ? text.slice(1, -1).replaceAll('""', '"') : text;
}

interface Match {
  readonly kind: Token['kind'] | undefined;
  readonly end: number;
}

function matchAt(text: string, start: number): Match {
  for (const [kind, pattern] of patterns) {
    pattern.lastIndex = start;
    if (pattern.test(text)) return { kind, end: pattern.lastIndex };
  }
  return { kind: 'unclosed', end: text.length };
}

/** Comments nest. */
function commentAt(text: string, start: number): Match {
  const marks = /\/\*|\*\//g;
  marks.lastIndex = start;
  let depth = 0;
  for (let mark = marks.exec(text); mark !== null; mark = marks.exec(text)) {
    depth += mark[0] === '/*' ? 1 : -1;
    if (depth === 0) return { kind: undefined, end: marks.lastIndex };
  }
  return { kind: 'unclosed', end: text.length };
}
