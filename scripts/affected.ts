/**
 * `npm run affected [-- PART… --since COMMIT --list]`: the parts of `.ci/run` that the changes since
 * a commit can affect, by default those that are not committed. It is for work in progress.
 */
import { affectedParts } from './tiers/affected.ts';
import { choose, parseChoice, runChosen } from './tiers/command.ts';
import { PART_MINUTES_MAX } from './tiers/run-parts.ts';
import { ciParts } from './tiers/tiers.ts';
import { changedSince } from './tiers/working-tree.ts';

const { values, positionals } = parseChoice({ since: { type: 'string', default: 'HEAD' } });
const changed = changedSince(values.since);
const all = await ciParts();
const wanted = choose(all, positionals);
const { parts: affected, unknown } = affectedParts(all)(changed);
const parts = affected.filter((part) => wanted.includes(part));
console.log(
  `${changed.length} files differ from ${values.since}. They can affect ${parts.length} of ${wanted.length} parts.`,
);
if (unknown.length > 0)
  console.log(`No part names ${unknown[0]} as its input, so it may affect any.`);
if (parts.length > 0) {
  const options = { partMinutesMax: PART_MINUTES_MAX };
  process.exitCode = await runChosen(parts, { values, positionals: [] }, options);
}
