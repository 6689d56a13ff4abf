/** A decoder or an expression is many small closures, which V8 by default inlines only in part. */
export const inliningFlags = [
  '--max-inlined-bytecode-size=2000',
  '--max-inlined-bytecode-size-cumulative=8000',
  '--max-inlined-bytecode-size-absolute=12000',
];
