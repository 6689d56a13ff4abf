/** The difference between two schemas, as a patch shows it. */
import { diff } from 'node:util';
import type { LoadedSchema } from './loading.ts';
import { readableText } from './readable.ts';

const CONTEXT_LINES = 3;

export function changedLines(old: LoadedSchema, next: LoadedSchema): string[] {
  const entries = diff(linesOf(old), linesOf(next));
  const isShown = (index: number): boolean =>
    entries
      .slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1)
      .some(([operation]) => operation !== 0);
  return entries.flatMap(([operation, line], index) => {
    if (isShown(index)) return `${'+ -'[operation + 1]}${line}`.trimEnd();
    return index === 0 || isShown(index - 1) ? '…' : [];
  });
}

function linesOf({ schema }: LoadedSchema): string[] {
  return readableText(schema.type, schema.normalizedText()).split('\n');
}
