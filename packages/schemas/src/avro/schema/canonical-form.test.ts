import assert from 'node:assert/strict';
import test from 'node:test';
import { canonicalForm, fingerprint } from './canonical-form.ts';
import { parseAvro } from './parse.ts';

/** Forms and fingerprints are those that all of Avro's libraries are tested with. */
const known: readonly (readonly [text: string, form: string, fingerprint: bigint])[] = [
  ['{"type":"null"}', '"null"', 7195948357588979594n],
  ['"boolean"', '"boolean"', -6970731678124411036n],
  ['[ "int" , {"type":"boolean"} ]', '["int","boolean"]', 5392556393470105090n],
  [
    '{"fields":[], "type":"record", "name":"a.b.foo", "namespace":"x.y", "doc":"x"}',
    '{"name":"a.b.foo","type":"record","fields":[]}',
    -4616218487480524110n,
  ],
  [
    '{"namespace":"x.y.z", "type":"enum", "name":"foo", "symbols":["A1", "A2"]}',
    '{"name":"x.y.z.foo","type":"enum","symbols":["A1","A2"]}',
    -4448647247586288245n,
  ],
  [
    '{"type":"fixed","name":"foo","size":15}',
    '{"name":"foo","type":"fixed","size":15}',
    1756455273707447556n,
  ],
  ['{"values":"string","type":"map"}', '{"type":"map","values":"string"}', -8732877298790414990n],
  [
    '{ "items":{"type":"null"}, "type":"array"}',
    '{"type":"array","items":"null"}',
    -589620603366471059n,
  ],
  [
    '{"name":"PigValue","type":"record","fields":[{"name":"value","type":["null","int","long","PigValue"]}]}',
    '{"name":"PigValue","type":"record","fields":[{"name":"value","type":["null","int","long","PigValue"]}]}',
    -1759257747318642341n,
  ],
];

test('the canonical form and the fingerprint are those of other libraries', () => {
  for (const [text, form, print] of known) {
    const schema = parseAvro(text);
    assert.equal(canonicalForm(schema), form);
    assert.equal(BigInt.asIntN(64, fingerprint(schema)), print, form);
  }
});
