import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { GtidSet } from './gtids.ts';

test('a set has what was added in any order, also after a round through its text', async () => {
  const gtid = fc.tuple(fc.constantFrom('a', 'b'), fc.integer({ min: 1, max: 12 }));
  await fc.assert(
    fc.property(fc.array(gtid, { maxLength: 30 }), gtid, (added, [server, number]) => {
      const set = new GtidSet();
      for (const each of added) set.add(...each);
      const expected = added.some((each) => each[0] === server && each[1] === number);
      assert.equal(GtidSet.parse(String(set))?.has(server, number), expected);
    }),
  );
});

test("the server's text is read, unless it has tags", () => {
  assert.equal(String(GtidSet.parse('a:1-3:4:7,\nb:2')), 'a:1-4:7-7,b:2-2');
  assert.equal(GtidSet.parse('a:1-3:tag:1'), undefined);
});
