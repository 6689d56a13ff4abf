/** `@odradek/monitoring/reset`: the released name of `@odradek/operations/offsets`. */
export * from '@odradek/operations/offsets';
