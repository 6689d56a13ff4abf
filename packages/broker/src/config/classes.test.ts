import assert from 'node:assert/strict';
import test from 'node:test';
import { brokerConfigs } from './broker-configs/all.ts';
import { checkDynamic } from './dynamic.ts';
import { NodeConfig } from './node-config.ts';
import { resourceType } from './resources.ts';
import { standaloneSettings } from './standalone.ts';

const quiet = (): void => undefined;
const report = { error: quiet, warn: quiet, info: quiet, debug: quiet };
const refusal = { name: 'ConfigError', message: /Class a\.Plugin could not be found/ };
const prefixes = ['plaintext', 'controller', 'plaintext.plain', 'controller.scram-sha-256'].map(
  (each) => `listener.name.${each}.`,
);
const ofSecurity = Object.entries(brokerConfigs)
  .filter(([name, { type }]) => type === 'CLASS' && /^(principal|sasl|ssl)\./.test(name))
  .map(([name]) => name);

function configWith(own: Readonly<Record<string, string>>): NodeConfig {
  return new NodeConfig(new Map([...standaloneSettings(), ...Object.entries(own)]), report);
}

test('an unknown class of security is refused in the file, in a change, and if it is stored', () => {
  assert.ok(ofSecurity.length >= 8);
  for (const name of ofSecurity.flatMap((base) => ['', ...prefixes].map((each) => each + base))) {
    const texts = new Map([[name, 'a.Plugin']]);
    assert.throws(() => configWith({ [name]: 'a.Plugin' }), refusal, name);
    assert.throws(() => checkDynamic(texts, 'broker'), { name: 'ConfigError' }, name);
    const config = configWith({});
    config.useStored((type, id) => (type === resourceType.broker && id !== '' ? texts : undefined));
    assert.throws(() => config.checkStoredClasses(), refusal, name);
  }
});

test("a listener may name Kafka's own class, and one that the node lacks may name any", () => {
  const handler = 'scram-sha-256.sasl.server.callback.handler.class';
  assert.doesNotThrow(() =>
    configWith({
      [`listener.name.plaintext.${handler}`]:
        'org.apache.kafka.common.security.scram.internals.ScramServerCallbackHandler',
      [`listener.name.elsewhere.${handler}`]: 'a.Plugin',
    }),
  );
});
