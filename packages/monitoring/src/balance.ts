/** `@odradek/monitoring/balance`: a released name of what is in `@odradek/operations` now. */
export { describePlacement as look } from '@odradek/operations/moves';
