/** `@odradek/schemas/pattern`: ECMAScript's regular expressions, matched within a number of steps. */
export { BacktrackingPattern } from './json/pattern/backtracking.ts';
export { type Pattern, patternFactory } from './json/pattern/pattern.ts';
export { Budget, LimitError } from './model/limits.ts';
