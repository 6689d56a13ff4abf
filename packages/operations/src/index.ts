/** `@odradek/operations/any-world`: the operations that reach the machine through `World` alone. */
export * from './backup/index.ts';
export * from './context/index.ts';
export * from './links/index.ts';
export * from './moves/index.ts';
export * from './offsets/reset.ts';
export * from './sites/index.ts';
export * from './topics/index.ts';
export * from './verify/index.ts';
