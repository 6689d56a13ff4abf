/** PostgreSQL's functions, or forms of them, that DuckDB lacks. Every statement has them. */
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import type { Call, Definition } from './calls.ts';
import { reading, writing } from './patterns.ts';
import { format } from './text.ts';

export const added: Readonly<Record<string, Definition>> = {
  format,
  to_char: (call) => withPattern(call, 'VARCHAR', writing),
  to_date: (call) =>
    withPattern(call, 'DATE', (pattern) => `${reading(pattern.replace(/TZH.*/i, 'OF'))}::DATE`),
  to_timestamp: (call) =>
    withPattern(call, 'TIMESTAMPTZ', (pattern) => `${reading(pattern)}::TIMESTAMPTZ`),
  encode: (call) =>
    withPattern(call, 'VARCHAR', (name) =>
      byEncoding(name, {
        hex: 'lower(hex(a1::BLOB))',
        base64: "regexp_replace(base64(a1::BLOB), '(.{76})', '\\1\n', 'g')",
      }),
    ),
  // DuckDB's second argument says what to do with invalid UTF-8.
  decode: (call) =>
    /^(hex|base64|escape)$/i.test(call.arguments[1]?.text ?? '')
      ? withPattern(call, 'BLOB', (name) =>
          byEncoding(name, { hex: 'unhex(a1)', base64: "from_base64(replace(a1, '\n', ''))" }),
        )
      : undefined,
};

/** The second of two arguments decides what is computed, so it must be known when the statement is bound. */
function withPattern(
  call: Call,
  type: string,
  bodyFor: (pattern: string) => string,
): string | undefined {
  const [, pattern, ...others] = call.arguments;
  if (pattern === undefined || others.length > 0) return undefined;
  if (pattern.text !== undefined) return bodyFor(pattern.text);
  // A parameter has no value while its statement is described.
  const [first] = pattern.tokens;
  const isWhole = /^(::(text|varchar))?$/i.test(
    pattern.tokens
      .slice(1)
      .map(({ text }) => text)
      .join(''),
  );
  if (isWhole && (first?.kind === 'parameter' || first?.text.toLowerCase() === 'null'))
    return `NULL::${type}`;
  throw new SqlError(
    sqlStates.notSupported,
    `The second argument of ${call.name} must be a constant text or a parameter.`,
  );
}

function byEncoding(name: string, bodies: { hex: string; base64: string }): string {
  const key = name.toLowerCase();
  if (key === 'hex' || key === 'base64') return bodies[key];
  throw new SqlError(sqlStates.notSupported, `The encoding must be hex or base64, not "${name}".`);
}
