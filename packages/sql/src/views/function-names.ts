/** `@odradek/sql/view-functions`: the functions that a continuous query may use, for the manual. */
export { supportedAggregates } from './aggregates/functions.ts';
export { supportedFunctions } from './expressions/functions.ts';
