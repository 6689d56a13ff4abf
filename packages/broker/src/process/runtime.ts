/** What a broker does in runtimes that imitate Node. */
import process from 'node:process';

export function checkRuntime(): void {
  const { bun, deno } = process.versions;
  const advice = 'Use Node 26 or later, or connect to "odradek start --in-memory".';
  // It would start, and answer no request.
  if (bun !== undefined) throw new Error(`a broker cannot run in Bun ${bun}. ${advice}`);
  // Simple cases work there, so programs that do it are not stopped.
  if (deno !== undefined)
    process.emitWarning(`a broker is not supported in Deno ${deno}. ${advice}`);
}
