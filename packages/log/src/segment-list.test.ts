import assert from 'node:assert/strict';
import test from 'node:test';
import { eventually } from '@odradek/world/testing';
import { readCheckpointLines } from './checkpoint.ts';
import { SEGMENT_LIST_FILE } from './segment-list.ts';
import { compactConfig, keyed, put } from './testing/compacted.ts';
import { DIRECTORY, openLog, testWorld } from './testing/fixture.ts';

const SEGMENTS = 50;

test('segments that are rolled during one sync are listed together', async (t) => {
  const world = testWorld();
  const log = openLog(world, compactConfig);
  const listings = t.mock.method(world.disk, 'list');
  for (let count = 0; count < SEGMENTS; count++) {
    put(log, keyed(`key=${count}`));
    log.roll();
  }
  await eventually(() => {
    const lines = readCheckpointLines(world.disk, `${DIRECTORY}/${SEGMENT_LIST_FILE}`);
    assert.equal(lines?.length, SEGMENTS + 1);
  });
  await log.sync();
  assert.ok(listings.mock.callCount() <= 2, `listed ${listings.mock.callCount()} times`);
});
