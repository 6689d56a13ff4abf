import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as fc from 'fast-check';
import { writtenFiles } from '../../contract/index.ts';
import { decodeText, TextError } from './encoding.ts';
import { parseProperties } from './properties.ts';

const withoutEnds = (text: string): string => text.replaceAll(/\r\n|\r/g, '\n').trimEnd();

suite('files that people write', () => {
  test('are read whatever they were saved in', () => {
    for (const { how, bytes } of writtenFiles.writtenForms('schöne Grüße\nan alle\n')) {
      assert.equal(withoutEnds(decodeText(bytes)), 'schöne Grüße\nan alle', how);
    }
  });

  test('hold settings', () => {
    for (const { how, bytes } of writtenFiles.settings.files) {
      const read = [...parseProperties(decodeText(bytes))].map(([name, value]) => [
        name,
        value.trim(),
      ]);
      assert.deepEqual(new Map(read as [string, string][]), writtenFiles.settings.content, how);
    }
  });

  test('hold JSON', () => {
    for (const { how, bytes } of writtenFiles.json.files) {
      assert.deepEqual(JSON.parse(decodeText(bytes)), writtenFiles.json.content, how);
    }
  });

  test('are empty, or hold a mark alone', () => {
    for (const bytes of ['', 'efbbbf', 'fffe', 'feff']) {
      assert.equal(decodeText(Buffer.from(bytes, 'hex')), '');
    }
  });

  test('that are no text are refused with the reason', () => {
    const refusals: readonly (readonly [Buffer, RegExp])[] = [
      [Buffer.from('fffe000061000000', 'hex'), /written in UTF-32: save it as UTF-8/],
      [Buffer.from('0000feff00000061', 'hex'), /written in UTF-32/],
      [Buffer.from('fffe610062', 'hex'), /ends within a character/],
      [Buffer.from('PK\u0003\u0004 a zip\0'), /no text: byte 11 is zero/],
    ];
    for (const [bytes, message] of refusals) {
      assert.throws(() => decodeText(bytes), { name: 'TextError', message });
    }
  });

  test('of any bytes are text or refused', async () => {
    await fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        try {
          assert.equal(typeof decodeText(bytes), 'string');
        } catch (error) {
          assert.ok(error instanceof TextError);
        }
      }),
    );
  });
});
