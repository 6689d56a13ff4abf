/** Failures that know their problem code. */
import type { TableProblemCode } from './problems.ts';

/** The table cannot be written for now. */
export class TableFailure extends Error {
  readonly code: TableProblemCode;

  constructor(code: TableProblemCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** The table cannot be written until somebody changes it, its topic or the settings. */
export class TableError extends TableFailure {
  override readonly name = 'TableError';

  constructor(message: string, code: TableProblemCode = 'iceberg.needs-change') {
    super(code, message);
  }
}
