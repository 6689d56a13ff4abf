export * from './table-report.ts';
