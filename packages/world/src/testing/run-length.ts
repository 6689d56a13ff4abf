/** Tells a test whether it runs for a change, or as a proof, where time does not matter. */

/** `npm run proofs` sets `ODRADEK_LONG`. Further cases and long procedures run only then. */
export const isLongRun: boolean = process.env['ODRADEK_LONG'] === '1';
