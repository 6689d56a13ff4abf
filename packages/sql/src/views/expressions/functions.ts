/** All scalar functions and operators, by name. */
import type { Functions, Overload } from './definition.ts';
import { arithmeticFunctions } from './functions/arithmetic.ts';
import { comparisonFunctions } from './functions/comparisons.ts';
import { controlFunctions } from './functions/control.ts';
import { timeArithmeticFunctions } from './functions/time-arithmetic.ts';
import { timeBucketFunctions } from './functions/time-buckets.ts';
import { timeConversionFunctions } from './functions/time-conversions.ts';
import { timePartFunctions } from './functions/time-parts.ts';

const subjects: Readonly<Record<string, readonly Functions[]>> = {
  conditions: [controlFunctions, comparisonFunctions],
  numbers: [arithmeticFunctions],
  times: [timeArithmeticFunctions, timeBucketFunctions, timeConversionFunctions, timePartFunctions],
};

export function overloadsOf(name: string): Overload[] {
  return Object.values(subjects)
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
