/** A text that is no schema: what is wrong with it, and where. */
export class SchemaError extends Error {
  /** The place in the text as a JSON pointer, such as `/fields/2/type`; empty for all of it. */
  readonly path: string;

  constructor(path: string, message: string) {
    super(path === '' ? message : `${path}: ${message}`);
    this.name = 'SchemaError';
    this.path = path;
  }
}

/** Says in a `SchemaError` that the mistake is in a referenced schema. */
export function inReference<Result>(name: string, parse: () => Result): Result {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
    throw new SchemaError('', `in the reference "${name}": ${error.message}`);
  }
}
