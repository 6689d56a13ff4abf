/** How the text of a file is divided into records. */
import { DataError, parseJson, type Schema, schemas } from '@odradek/connect';
import { columnNames, readHeader, readRow } from './csv.ts';
import type { FileEncoding } from './encoding.ts';

export interface LineFormat {
  /** Where the first record starts. */
  readonly startPosition: number;
  readonly schema?: Schema;
  /** The index after the record that begins at `start`, or undefined if it is not complete. */
  endOf(text: string, start: number): number | undefined;
  /** Undefined for a line that has no record. Throws `DataError`. */
  parse(text: string, start: number, end: number): unknown;
}

/** A CR at the very end may be the first half of CRLF. */
const lineEnd = /\n|\r\n|\r(?!$)/g;

function endOfLine(text: string, start: number): number | undefined {
  lineEnd.lastIndex = start;
  return lineEnd.test(text) ? lineEnd.lastIndex : undefined;
}

export function textFormat({ markBytes }: FileEncoding): LineFormat {
  return {
    startPosition: markBytes,
    schema: schemas.string,
    endOf: endOfLine,
    parse: (text, start, end) =>
      text.slice(start, end - (end - start > 1 && text[end - 2] === '\r' ? 2 : 1)),
  };
}

export function ndjsonFormat({ markBytes }: FileEncoding): LineFormat {
  return {
    startPosition: markBytes,
    endOf: endOfLine,
    parse(text, start, end) {
      const line = text.slice(start, end).trim();
      return line === '' ? undefined : parseJson(line);
    },
  };
}

/** Undefined until the start of the file has the whole header. */
export function csvFormat(
  encoding: FileEncoding,
  fileStart: Buffer,
  given: string | null,
): LineFormat | undefined {
  const { markBytes, unitBytes } = encoding;
  const header = readHeader(encoding.units(fileStart.subarray(markBytes)), given);
  if (header === undefined) return undefined;
  const { separator } = header;
  const startPosition = markBytes + header.end * unitBytes;
  const names = columnNames(
    readHeader(encoding.decode(fileStart.subarray(markBytes, startPosition)), separator)?.fields ??
      [],
  );
  return {
    startPosition,
    schema: {
      type: 'struct',
      fields: names.map((name) => ({ name, schema: schemas.optional(schemas.string) })),
    },
    endOf: (text, start) => readRow(text, start, separator)?.end,
    parse(text, start) {
      const fields = readRow(text, start, separator)?.fields ?? [];
      if (fields.length === 1 && fields[0]?.trim() === '') return undefined;
      if (fields.findLastIndex((field) => field !== '') >= names.length) {
        throw new DataError(
          `the row has ${fields.length} fields, but the header has ${names.length}; the separator is ${JSON.stringify(separator)}`,
        );
      }
      return Object.fromEntries(names.map((name, index) => [name, fields[index] || null]));
    },
  };
}
