const { join } = require('node:path');

const checkout = process.env.KAFKAJS_CHECKOUT;
const tools = process.env.KAFKAJS_COMPAT_TOOLS;

module.exports = {
  rootDir: checkout,
  moduleNameMapper: { '^testHelpers$': '<rootDir>/testHelpers/index.js' },
  setupFilesAfterEnv: ['<rootDir>/testHelpers/setup.js', join(__dirname, 'patience.cjs')],
  testRunner: join(tools, 'node_modules/jest-circus/runner.js'),
  testEnvironment: join(__dirname, 'environment.cjs'),
  testRegex: '/(__tests__/.*|index|compression)\\.spec\\.js$',
  resolver: join(__dirname, 'resolver.cjs'),
  transform: {},
  watchman: false,
};
