/** Writes a file that exists only when it is whole. */
import { open, realpath, rename, rm, stat } from 'node:fs/promises';
import { CommandFailure } from '../process/failure.ts';

/** If `fill` fails, a file of that name stays as it was. */
export async function writeWhole(
  path: string,
  fill: (write: (bytes: Uint8Array) => Promise<void>) => Promise<void>,
): Promise<void> {
  const failed = (error: Error): never => {
    throw new CommandFailure(`cannot write ${path}: ${error.message}`);
  };
  const former = await stat(path).catch(() => undefined);
  // A pipe or a device must not be replaced.
  const isInPlace = former?.isFile() === false;
  const target = former?.isFile() ? await realpath(path) : path;
  const draft = isInPlace ? path : `${target}.${process.pid}.partial`;
  try {
    {
      await using file = await open(draft, 'w', former?.mode).catch(failed);
      await fill((bytes) => file.writeFile(bytes).catch(failed));
    }
    if (!isInPlace) await rename(draft, target).catch(failed);
  } finally {
    if (!isInPlace) await rm(draft, { force: true }).catch(() => undefined);
  }
}
