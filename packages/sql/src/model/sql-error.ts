/** Why a statement failed. Spec: the SQLSTATE codes of PostgreSQL's manual, appendix A. */

export const sqlStates = {
  connectionFailure: '08006',
  unknownOutcome: '08007',
  protocolViolation: '08P01',
  notSupported: '0A000',
  dataException: '22000',
  invalidParameter: '22023',
  badRecord: '22P04',
  inTransaction: '25001',
  readOnly: '25006',
  noTransaction: '25P01',
  failedTransaction: '25P02',
  unknownStatement: '26000',
  loginNotPossible: '28000',
  invalidLogin: '28P01',
  unknownPortal: '34000',
  unknownSavepoint: '3B001',
  invalidStatement: '42000',
  notPermitted: '42501',
  syntaxError: '42601',
  unknownSetting: '42704',
  unknownColumn: '42703',
  unknownTable: '42P01',
  duplicatePortal: '42P03',
  duplicateStatement: '42P05',
  duplicateTable: '42P07',
  diskFull: '53100',
  outOfMemory: '53200',
  tooBusy: '53300',
  limitExceeded: '54000',
  wrongState: '55000',
  canceled: '57014',
  shutdown: '57P01',
  recordsDeleted: '72000',
  internalError: 'XX000',
} as const;

export type SqlState = (typeof sqlStates)[keyof typeof sqlStates];

/** A `SqlError` as plain data. */
export interface Failure {
  readonly code: SqlState;
  readonly message: string;
  readonly position?: number | undefined;
}

export class SqlError extends Error {
  override readonly name = 'SqlError';
  readonly code: SqlState;
  /** Where in the statement, as an index into its text. */
  readonly position: number | undefined;

  constructor(code: SqlState, message: string, position?: number) {
    super(message);
    this.code = code;
    this.position = position;
  }
}
