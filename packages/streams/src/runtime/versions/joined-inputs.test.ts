import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { KStream } from '../../index.ts';
import { playApplication, texts, topologyOf } from '../../testing/application.ts';

type Texts = KStream<string | null, string | null>;

const joining = (before: (stream: Texts) => Texts) =>
  topologyOf((builder) => {
    const rows = builder.table('other', { ...texts, store: 'rows' });
    before(builder.stream('in', texts))
      .joinTable(rows, (value) => value, texts)
      .to('out', texts);
  });
const rekeyed = (stream: Texts): Texts => stream.selectKey((value) => value);

for (const [what, first, isNoted] of [
  ['is new', (stream: Texts) => stream, true],
  ['only has another generated name', rekeyed, false],
] as const) {
  test(`a repartition before a join that ${what} is noted: ${isNoted}`, () =>
    playApplication(async (app) => {
      await app.write('in', 'a=1');
      await app.runThrough(joining(first));
      const changes = await app
        .create(joining((stream) => rekeyed(stream.filter(() => true))))
        .check();
      assert.equal(/now passes through a repartition/.test(JSON.stringify(changes)), isNoted);
    }));
}
