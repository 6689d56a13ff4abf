/**
 * The Jest environment for KafkaJS's tests, with our entry in it. The entry is loaded outside of
 * Jest, by Node itself, because Node can run its sources.
 */
const { createRequire } = require('node:module');
const { join } = require('node:path');
const { types } = require('node:util');

const tools = createRequire(join(process.env.KAFKAJS_COMPAT_TOOLS, 'package.json'));
const NodeEnvironment = tools('jest-environment-node');

module.exports = class extends NodeEnvironment {
  async setup() {
    await super.setup();
    this.global.odradekKafkajs = require('@odradek/client/kafkajs');
    // Errors created outside of Jest's realm are instances of another class, and never equal.
    const { Error: InnerError } = this.global;
    const isInstance = Function.prototype[Symbol.hasInstance];
    Object.defineProperty(InnerError, Symbol.hasInstance, {
      value(thrown) {
        return this === InnerError ? types.isNativeError(thrown) : isInstance.call(this, thrown);
      },
    });
  }
};
