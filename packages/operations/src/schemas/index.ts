/** `@odradek/operations/schemas`: compares schemas with their registered versions. */
export { changedLines } from './changed-lines.ts';
export { conflictsOf, conflictsText, type History, historyOf, LEVEL_DEFAULT } from './conflicts.ts';
export { registrySecurity } from './connection.ts';
export { type LoadedSchema, naming, registeredSchema } from './loading.ts';
export { readableText } from './readable.ts';
export { SchemaCopy } from './schema-copy.ts';
