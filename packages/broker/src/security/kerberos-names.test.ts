import assert from 'node:assert/strict';
import test from 'node:test';
import { kerberosNames } from './kerberos-names.ts';

const nameOf = (rules: string, principal: string): string | undefined =>
  kerberosNames(rules.split(','))({ principal, defaultRealm: 'SHOP.TEST' });

test('the first rule that matches gives the name', () => {
  const cases = [
    ['DEFAULT', 'ann@SHOP.TEST', 'ann'],
    ['DEFAULT', 'kafka/host@SHOP.TEST', 'kafka'],
    ['RULE:[1:$1@$0](.*@OTHER)s/@.*//,DEFAULT', 'ann@OTHER', 'ann'],
    ['RULE:[1:$1](App\\..*)s/App\\.(.*)/$1/g', 'App.orders@OTHER', 'orders'],
    ['RULE:[2:$2-$1]/L', 'Kafka/Host@OTHER', 'host-kafka'],
    ['RULE:[1:$1]s/a/o//U', 'anna@OTHER', 'ONNA'],
    ['RULE:[1:$1]s/a/o/g', 'anna@OTHER', 'onno'],
    ['RULE:[2:$1](ann)s/.*/two/,RULE:[1:$1](an),DEFAULT', 'ann@SHOP.TEST', 'ann'],
  ] as const;
  for (const [rules, principal, name] of cases) assert.equal(nameOf(rules, principal), name, rules);
});

test('a principal gets no name from another realm, or if it could be taken for another', () => {
  for (const principal of ['ann@OTHER', 'ann', 'a/b/c@SHOP.TEST', 'ann\\@OTHER@SHOP.TEST'])
    assert.equal(nameOf('DEFAULT', principal), undefined, principal);
  assert.equal(nameOf('RULE:[1:$1@$0],DEFAULT', 'ann@SHOP.TEST'), undefined);
  assert.equal(nameOf('RULE:[1:$1]s/.*//', 'ann@SHOP.TEST'), undefined);
});

test('an invalid rule is refused with the name of the setting', () => {
  for (const rule of ['default', 'RULE:[1:$2]', 'RULE:[1:$]', 'RULE:[1:$1]([)', 'RULE:[1:$1]/X'])
    assert.throws(() => kerberosNames([rule]), /sasl\.kerberos\.principal\.to\.local\.rules/, rule);
});
