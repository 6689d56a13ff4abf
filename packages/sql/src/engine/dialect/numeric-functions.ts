/** Gives DuckDB the functions with which views compute PostgreSQL's `numeric`. */
import {
  ANY,
  DECIMAL,
  type DuckDBDataChunk,
  DuckDBDecimalValue,
  DuckDBScalarFunction,
  type DuckDBValue,
  type DuckDBVector,
} from '@duckdb/node-api';
import { numericType } from '../../model/types.ts';
import { numericOperations } from '../../views/expressions/functions/numeric.ts';
import { type Int, intOf } from '../../views/values/value.ts';
import type { Database } from '../database.ts';
import { sqlTypeOf } from '../result-types.ts';

type Operation = (typeof numericOperations)[keyof typeof numericOperations];

const { precision, scale } = numericType;
const registered = new WeakSet<Database>();

export function registerNumericFunctions(database: Database): void {
  if (registered.has(database)) return;
  registered.add(database);
  for (const [name, operation] of Object.entries(numericOperations))
    database.connection.registerScalarFunction(
      DuckDBScalarFunction.create({
        name,
        parameterTypes: operation.signature.split(' ').map(() => ANY),
        returnType: DECIMAL(precision, scale),
        mainFunction: (_info, input, output) => compute(operation, input, output),
      }),
    );
}

function compute({ forTypes }: Operation, input: DuckDBDataChunk, output: DuckDBVector): void {
  const first = input.getColumnVector(0);
  const last = input.getColumnVector(input.columnCount - 1);
  const operate = forTypes([sqlTypeOf(first.type), sqlTypeOf(last.type)]);
  for (let row = 0, count = input.rowCount; row < count; row++) {
    const a = first.getItem(row);
    const b = last.getItem(row);
    const digits = a === null || b === null ? null : BigInt(operate(numberOf(a), numberOf(b)));
    output.setItem(row, digits === null ? null : new DuckDBDecimalValue(digits, precision, scale));
  }
  output.flush();
}

function numberOf(value: DuckDBValue): Int {
  return value instanceof DuckDBDecimalValue ? intOf(value.value) : Number(value);
}
