/** All scalar functions and operators, by name. */
import type { Functions, Overload } from './definition.ts';
import { arithmeticFunctions } from './functions/arithmetic.ts';
import { comparisonFunctions } from './functions/comparisons.ts';
import { controlFunctions } from './functions/control.ts';
import { jsonFunctions } from './functions/json.ts';
import { lambdaFunctions } from './functions/lambdas.ts';
import { listAggregateFunctions } from './functions/list-aggregates.ts';
import { mathFunctions } from './functions/math.ts';
import { nestedFunctions } from './functions/nested.ts';
import { numericFunctions } from './functions/numeric.ts';
import { patternFunctions } from './functions/patterns.ts';
import { textFunctions } from './functions/text.ts';
import { timeArithmeticFunctions } from './functions/time-arithmetic.ts';
import { timeBucketFunctions } from './functions/time-buckets.ts';
import { timeConversionFunctions } from './functions/time-conversions.ts';
import { timeFormatFunctions } from './functions/time-formats.ts';
import { timeParsingFunctions } from './functions/time-parsing.ts';
import { timePartFunctions } from './functions/time-parts.ts';

const subjects: Readonly<Record<string, readonly Functions[]>> = {
  conditions: [controlFunctions, comparisonFunctions],
  numbers: [arithmeticFunctions, mathFunctions],
  text: [textFunctions, patternFunctions],
  'lists, structs and maps': [nestedFunctions, lambdaFunctions, listAggregateFunctions],
  JSON: [jsonFunctions],
  times: [
    timeArithmeticFunctions,
    timeBucketFunctions,
    timeConversionFunctions,
    timeFormatFunctions,
    timeParsingFunctions,
    timePartFunctions,
  ],
};

export function overloadsOf(name: string): Overload[] {
  // Users do not call those of `numeric` by name, so no subject lists them.
  return [...Object.values(subjects), numericFunctions]
    .flat()
    .flatMap((functions) => (Object.hasOwn(functions, name) ? (functions[name] ?? []) : []));
}

/** The names for each subject, in alphabetical order. */
export function supportedFunctions(): Record<string, string[]> {
  const entries = Object.entries(subjects).map(([subject, tables]) => [
    subject,
    [...new Set(tables.flatMap(Object.keys))].sort(),
  ]);
  return Object.fromEntries(entries) as Record<string, string[]>;
}
