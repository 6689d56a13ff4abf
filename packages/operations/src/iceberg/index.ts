/** `@odradek/operations/iceberg`: how far Iceberg tables are behind their topics. */
export * from './describe-tables.ts';
export * from './table-report.ts';
