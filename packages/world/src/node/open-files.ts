/**
 * Open files and connections of this process: how many there are, how many the system allows, and a
 * word when there is no room for more. Node itself says nothing then: it closes who connects.
 */
import { closeSync, openSync, readdirSync } from 'node:fs';
import type { Report } from '../report.ts';
import { isOutOfDescriptors, NodeDescriptors } from './descriptors.ts';

const LOOK_MS = 1000;

const descriptors = new NodeDescriptors();

export interface OpenFiles {
  readonly count: number;
  readonly max: number;
}

/** Undefined where the system does not tell: only Linux does. */
export function openFiles(): OpenFiles | undefined {
  const max = descriptors.max();
  if (max === Infinity) return undefined;
  try {
    // One of them is the folder that is being read.
    return { count: readdirSync('/proc/self/fd').length - 1, max };
  } catch (error) {
    return isOutOfDescriptors(error) ? { count: max, max } : undefined;
  }
}

/** Says once that there is no room for another file, and once that there is some again. */
export function watchOpenFiles(report: Report): Disposable {
  let isFull = false;
  const timer = setInterval(() => {
    const wasFull = isFull;
    isFull = !hasRoom();
    if (isFull && !wasFull) {
      report.error('too many open files: whoever connects is turned away', {
        advice: 'raise the limit, such as with ulimit -n or LimitNOFILE',
      });
    }
    if (wasFull && !isFull) report.info('files can be opened again');
  }, LOOK_MS);
  timer.unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

function hasRoom(): boolean {
  try {
    closeSync(openSync(process.execPath, 'r'));
    return true;
  } catch (error) {
    return !isOutOfDescriptors(error);
  }
}
