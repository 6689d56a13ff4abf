/** A record that is malformed, or has a value that its column cannot hold exactly. */
import { type SqlType, typeText } from '../model/types.ts';

const FOUND_LENGTH_MAX = 60;
const PATH_LENGTH_MAX = 200;

export class Misfit extends Error {
  /** The column and the fields in it, as in `lines[].price`. Empty for the whole value. */
  path = '';
  /** Never quotes the record, which may be masked. */
  readonly reason: string;
  /** A short quotation of the record. */
  readonly found: string | undefined;
  /** Whether the value has more digits than fit, so that a writer can advise rounding it. */
  needsRounding = false;
  /** The type that has too few digits after the point for the value, if that is the reason. */
  tooCoarse: SqlType | undefined;
  /** The type that would hold it, where that depends on the value. */
  finer: SqlType | undefined;

  constructor(reason: string, found?: string) {
    super(reason);
    this.name = 'Misfit';
    this.reason = reason;
    this.found =
      found !== undefined && found.length > FOUND_LENGTH_MAX
        ? `${found.slice(0, FOUND_LENGTH_MAX).toWellFormed()}…`
        : found;
  }

  static ofPrecision(reason: string, found?: string): Misfit {
    return Object.assign(new Misfit(reason, found), { needsRounding: true });
  }

  /** Prepends a field, or `[]`, while the stack unwinds, so that good records track no path. */
  static within(step: string | undefined, error: unknown): unknown {
    if (!(error instanceof Misfit) || step === undefined) return error;
    const dot = error.path === '' || error.path.startsWith('[]') ? '' : '.';
    error.path = `${step}${dot}${error.path}`.slice(0, PATH_LENGTH_MAX);
    error.message = `${error.path}: ${error.reason}`;
    return error;
  }
}

/** `what` is the kind of the value, as in `a number`. */
export function wrongKind(what: string, type: SqlType, found?: string): Misfit {
  return new Misfit(`${what} cannot be read as ${shortText(type)}`, found);
}

export function outOfRange(type: SqlType, found: string): Misfit {
  return new Misfit(`the value is out of the range of ${shortText(type)}`, found);
}

export function tooPrecise(type: SqlType, found: string): Misfit {
  return Misfit.ofPrecision(`the value would have to be rounded to fit ${shortText(type)}`, found);
}

export function tooFine(type: SqlType, found: string): Misfit {
  return Object.assign(tooPrecise(type, found), { tooCoarse: type });
}

export function quotation(bytes: Buffer, start: number, end: number): string {
  return bytes.toString('utf8', start, Math.min(end, start + 4 * FOUND_LENGTH_MAX));
}

function shortText(type: SqlType): string {
  return type.kind === 'struct' ? 'STRUCT' : type.kind === 'list' ? 'a list' : typeText(type);
}
