/** Rows of CSV (RFC 4180), with any separator. Unlike a library, this says where each row ends. */

const separators = [',', ';', '\t', '|'];

interface Row {
  readonly fields: readonly string[];
  /** The index after its line end. */
  readonly end: number;
}

/** Undefined if the row has no line end yet. A quote counts only at the start of a field. */
export function readRow(text: string, start: number, separator: string): Row | undefined {
  const fields: string[] = [];
  for (let at = start; ; at++) {
    let quoted = '';
    for (const first = at; text[at] === '"'; ) {
      const close = text.indexOf('"', at + 1);
      if (close < 0) return undefined;
      // Of two quotes in a row, the second one is kept.
      quoted += text.slice(at === first ? at + 1 : at, close);
      at = close + 1;
    }
    const from = at;
    while (at < text.length && text[at] !== separator && text[at] !== '\n' && text[at] !== '\r')
      at++;
    if (at === text.length) return undefined;
    fields.push(quoted + text.slice(from, at));
    if (text[at] !== separator) return { fields, end: at + (text.startsWith('\r\n', at) ? 2 : 1) };
  }
}

interface CsvHeader extends Row {
  readonly separator: string;
}

/** Without a separator, it takes that of Excel's `sep=;` line, or the one that gives most columns. */
export function readHeader(text: string, given: string | null): CsvHeader | undefined {
  const [skipped = '', declared] = /^(?:sep=(.)(?=[\r\n]))?[\r\n]*/.exec(text) ?? [];
  const known = given ?? declared;
  return (known === undefined ? separators : [known])
    .flatMap((separator) => {
      const row = readRow(text, skipped.length, separator);
      return row === undefined ? [] : { ...row, separator };
    })
    .toSorted((a, b) => b.fields.length - a.fields.length)[0];
}

/** Spreadsheets allow columns without a name, and the same name twice. */
export function columnNames(header: readonly string[]): readonly string[] {
  const names = new Set<string>();
  for (const [index, field] of header.entries()) {
    let name = field.trim() || `column_${index + 1}`;
    while (names.has(name)) name += `_${index + 1}`;
    names.add(name);
  }
  return [...names];
}
