/**
 * Compares two directories of a partition's log byte by byte.
 *
 * Not compared: empty files and epochs without records, which Apache writes earlier; the order of
 * producers in a snapshot, which is irrelevant; snapshots that only one side has kept; and our own
 * `segment-list`, `last-in-sync` and `compaction-basis`.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const SNAPSHOT_HEAD_SIZE = 10;
const SNAPSHOT_ENTRY_SIZE = 46;

/** Returns a line for each file that differs. */
export function compareDirectories(ours: string, theirs: string, endOffset: number): string[] {
  const ourFiles = filesOf(ours, endOffset);
  const theirFiles = filesOf(theirs, endOffset);
  const differences: string[] = [];
  for (const name of new Set([...ourFiles.keys(), ...theirFiles.keys()])) {
    const our = ourFiles.get(name);
    const their = theirFiles.get(name);
    if (our !== undefined && their !== undefined) {
      if (!our.equals(their)) differences.push(`${name} differs ${firstDifference(our, their)}`);
    } else if (!name.endsWith('.snapshot') || Number.parseInt(name, 10) === endOffset) {
      differences.push(`${name} is only in ${our === undefined ? 'theirs' : 'ours'}`);
    }
  }
  return differences;
}

function filesOf(directory: string, endOffset: number): Map<string, Buffer> {
  const files = new Map<string, Buffer>();
  for (const name of readdirSync(directory)) {
    const content = readFileSync(join(directory, name));
    if (
      content.length === 0 ||
      ['partition.metadata', 'segment-list', 'last-in-sync', 'compaction-basis'].includes(name)
    )
      continue;
    if (name.endsWith('.snapshot')) files.set(name, withSortedProducers(content));
    else
      files.set(name, name.startsWith('leader-epoch') ? withoutEmpty(content, endOffset) : content);
  }
  return files;
}

function withSortedProducers(snapshot: Buffer): Buffer {
  const entries: Buffer[] = [];
  for (let at = SNAPSHOT_HEAD_SIZE; at < snapshot.length; at += SNAPSHOT_ENTRY_SIZE) {
    entries.push(snapshot.subarray(at, at + SNAPSHOT_ENTRY_SIZE));
  }
  const version = snapshot.subarray(0, 2);
  return Buffer.concat([version, ...entries.sort((a, b) => a.compare(b))]);
}

/** A start removes epochs without records, and passes over our checksum, which looks like one. */
function withoutEmpty(checkpoint: Buffer, endOffset: number): Buffer {
  const [version, , ...lines] = checkpoint.toString().trimEnd().split('\n');
  const kept = lines.filter((line) => Number(line.split(' ')[1]) < endOffset);
  return Buffer.from([version, kept.length, ...kept].join('\n'));
}

function firstDifference(our: Buffer, their: Buffer): string {
  let at = 0;
  while (at < our.length && our[at] === their[at]) at++;
  const show = (bytes: Buffer): string => bytes.subarray(at, at + 16).toString('hex') || 'the end';
  return `at byte ${at}: ours ${show(our)}, theirs ${show(their)}`;
}
