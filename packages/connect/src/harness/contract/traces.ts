/** Finds out whether some work changes what others share. */
import { inspect, isDeepStrictEqual } from 'node:util';
import { type Scene, waitFor } from './scene.ts';

export async function demandNoTrace(scene: Scene, work: () => Promise<void>): Promise<void> {
  const describe = async (): Promise<unknown> =>
    structuredClone(await scene.subject.describe?.(scene.place));
  const before = await describe();
  await work();
  // A server needs a moment to remove what belonged to a connection.
  await waitFor(scene, async () => {
    const after = await describe();
    if (isDeepStrictEqual(after, before)) return undefined;
    return `the trial has changed ${inspect(before, { depth: 5 })} to ${inspect(after, { depth: 5 })}`;
  });
}
