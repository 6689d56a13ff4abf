// Which runtimes can run the command. In the syntax of Node 12, like everything that runs before the check.

/** What `engines` of the command's package names. */
export const NODE_NEEDED = '26';
/** Installed where the machine's Node is older. The same as a checkout uses. */
export const NODE_OWN = '26.15.1';
/** The oldest whose npm can install the own Node and a checkout's workspaces. */
const NODE_LAUNCHING = '18';

/** Ends the process on a runtime that can neither run the command nor install a Node that can. */
export function refuseUnsupported() {
  const { bun, deno } = process.versions;
  if (bun !== undefined) fail(`Bun ${bun} is not supported. Run this with Node 20 or later.`);
  if (deno !== undefined) fail(`Deno ${deno} is not supported. Run this with Node 20 or later.`);
  if (!isAtLeast(NODE_LAUNCHING)) {
    fail(`Node ${process.versions.node} is too old. Install Node 20 or later.`);
  }
}

export function isRecentEnough() {
  return isAtLeast(NODE_NEEDED);
}

export function fail(message) {
  console.error(`odradek: ${message}`);
  process.exit(1);
}

function isAtLeast(major) {
  return Number.parseInt(process.versions.node, 10) >= Number(major);
}
