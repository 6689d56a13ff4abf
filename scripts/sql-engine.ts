/**
 * The SQL service of a checkout runs this through `setup.mjs`, which installs DuckDB for it. That
 * outdates the bundle, so it is made again.
 */
await import('./bundle.ts');
