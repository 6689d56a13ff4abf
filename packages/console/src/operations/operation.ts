/** An operation is one thing that a page can ask for. The pages get their types from it. */
import { ClientError } from '@odradek/client';
import * as z from 'zod/mini';
import type { Session } from '../sessions/session.ts';

export interface Operation<Input, Output> {
  readonly input: z.core.$ZodType<Input>;
  /** Refused in read-only mode. */
  readonly isChange: boolean;
  run(input: Input, session: Session): Promise<Output>;
}

type InputOf<Shape extends z.core.$ZodShape> = z.output<z.ZodMiniObject<Shape>>;

function definer({ isChange }: { isChange: boolean }) {
  return <Shape extends z.core.$ZodShape, Output>(
    shape: Shape,
    run: (input: InputOf<Shape>, session: Session) => Promise<Output>,
  ): Operation<InputOf<Shape>, Output> => ({
    input: z.object(shape) as z.core.$ZodType<InputOf<Shape>>,
    isChange,
    run,
  });
}

export const query = definer({ isChange: false });
export const change = definer({ isChange: true });

export const name = z.string().check(z.minLength(1), z.maxLength(4096));
export const index = z.int32().check(z.minimum(0));
export const paging = { filter: z.optional(z.string()), page: z.optional(index) };

const PAGE_SIZE = 25;

export function pageOf<Row>(
  all: readonly Row[],
  { filter = '', page = 0 }: InputOf<typeof paging>,
  textOf: (row: Row) => string,
) {
  const wanted = filter.trim().toLowerCase();
  const found =
    wanted === '' ? all : all.filter((row) => textOf(row).toLowerCase().includes(wanted));
  const pageCount = Math.max(1, Math.ceil(found.length / PAGE_SIZE));
  const shown = Math.min(page, pageCount - 1);
  return {
    rows: found.slice(shown * PAGE_SIZE, (shown + 1) * PAGE_SIZE),
    count: found.length,
    page: shown,
    pageCount,
  };
}

/** For details that a page can do without, if a permission, an API or a broker is missing. */
export function ifUnavailable(error: unknown): undefined {
  if (error instanceof ClientError) return undefined;
  throw error;
}

/** `undefined` if no row has the figure. */
export function sumOf<Row>(
  rows: readonly Row[],
  figureOf: (row: Row) => number | undefined,
): number | undefined {
  const figures = rows.flatMap((row) => figureOf(row) ?? []);
  return figures.length === 0 ? undefined : figures.reduce((a, b) => a + b);
}
