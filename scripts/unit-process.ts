/**
 * Runs test files in this process, like `node --test --test-isolation=none --test-reporter=dot`, but
 * Node's runner does not track promises. That costs a fifth of the processor time of tests with
 * many promises, and only tells the runner which test an `await` continues.
 *
 * So `test()`, `before()` and `after()` belong to the whole run if they are called after an `await`.
 * Within a test, use `t.test()` and `t.after()`.
 */
import hooks from 'node:async_hooks';
import { flushCompileCache } from 'node:module';
// oxlint-disable-next-line import/no-unassigned-import -- it replaces `fork`
import './bundled-children.ts';
// oxlint-disable-next-line import/no-unassigned-import -- it configures fast-check
import './property-seed.ts';

// The runner keeps the function that it finds when it is loaded.
const { createHook } = hooks;
hooks.createHook = (options) => createHook({ ...options, trackPromises: false });
const { run } = await import('node:test');
const { dot } = await import('node:test/reporters');
hooks.createHook = createHook;

// The runner could not fail the test that waits for the failed work, which might then never end.
for (const event of ['uncaughtException', 'unhandledRejection']) {
  process.on(event, (error: unknown) => {
    console.error(`${event}; \`node --test FILE\` names the test that caused it:`, error);
    process.exit(1);
  });
}

// A run that ends without its summary has failed too.
process.exitCode = 1;
run({ files: process.argv.slice(2), isolation: 'none' })
  // All files are loaded by then. Node would write the cache only at the end, too late for child processes.
  .once('test:pass', () => flushCompileCache())
  .on('test:summary', ({ success }) => {
    process.exitCode = success ? 0 : 1;
  })
  .compose(dot)
  .pipe(process.stdout);
