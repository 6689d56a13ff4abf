import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import test, { suite } from 'node:test';
import { exampleCertificates } from '@odradek/world/contract';
import * as fc from 'fast-check';
import { subjectOf } from './distinguished-name.ts';

const { client, CLIENT_NAME: clientName, server } = exampleCertificates;

suite('the name in a certificate', () => {
  test('is written as Java writes it', () => {
    assert.equal(subjectOf(new X509Certificate(client.certificates).raw), clientName);
    assert.equal(subjectOf(new X509Certificate(server.certificates).raw), 'CN=localhost,O=Odradek');
  });

  test('has a backslash before each character that could divide it', () => {
    const whole = new X509Certificate(server.certificates).raw.toString('hex');
    const named = (text: string): string | undefined => {
      const [from, to] = ['localhost', text].map((name) => Buffer.from(name).toString('hex'));
      return subjectOf(Buffer.from(whole.replaceAll(from ?? '', to ?? ''), 'hex'));
    };
    // As java.security.cert.X509Certificate#getSubjectX500Principal names them.
    assert.equal(named('uid=ann#7'), 'CN=uid\\=ann\\#7,O=Odradek');
    assert.equal(named('#a,b+c<d>'), 'CN=\\#a\\,b\\+c\\<d\\>,O=Odradek');
    assert.equal(named(';"\\ xyz  '), 'CN=\\;\\"\\\\ xyz\\ \\ ,O=Odradek');
  });

  test('shows attributes without a keyword by their numbers and bytes', () => {
    const commonName = '0603550403';
    const serialNumber = '0603550405';
    const whole = new X509Certificate(server.certificates).raw.toString('hex');
    const other = Buffer.from(whole.replaceAll(commonName, serialNumber), 'hex');
    const value = `0c09${Buffer.from('localhost').toString('hex')}`;
    assert.equal(subjectOf(other), `2.5.4.5=#${value},O=Odradek`);
  });

  test('of damaged bytes is none, or another one, and never an error', async () => {
    const whole = new X509Certificate(client.certificates).raw;
    await fc.assert(
      fc.property(fc.nat(whole.length - 1), fc.nat(255), fc.nat(whole.length), (at, to, length) => {
        const damaged = Uint8Array.from(whole);
        damaged[at] = to;
        const name = subjectOf(damaged.subarray(0, length));
        assert.ok(name === undefined || typeof name === 'string');
      }),
      { numRuns: 2000 },
    );
  });
});
