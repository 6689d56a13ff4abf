/**
 * Replaces KafkaJS's producer, consumer, admin client, errors and entry by ours in its tests. The
 * modules with which tests inspect brokers remain KafkaJS's.
 */
const { createRequire } = require('node:module');
const { join, relative } = require('node:path');

const checkout = process.env.KAFKAJS_CHECKOUT;
const tools = createRequire(join(process.env.KAFKAJS_COMPAT_TOOLS, 'package.json'));

const replaced = new Map(
  Object.entries({
    'index.js': 'entry.cjs',
    'src/index.js': 'entry.cjs',
    'src/errors.js': 'errors.cjs',
    'src/cluster/index.js': 'cluster.cjs',
    'src/admin/index.js': 'create-admin.cjs',
    'src/consumer/index.js': 'create-consumer.cjs',
    'src/producer/index.js': 'create-producer.cjs',
    'src/consumer/assignerProtocol.js': 'assigner-protocol.cjs',
    'src/consumer/assigners/index.js': 'assigners.cjs',
    'src/consumer/assigners/roundRobinAssigner/index.js': 'round-robin.cjs',
    'src/producer/partitioners/index.js': 'partitioners.cjs',
    'src/producer/partitioners/default/index.js': 'default-partitioner.cjs',
    'src/producer/partitioners/legacy/index.js': 'legacy-partitioner.cjs',
  }),
);
const ORIGINAL = 'original:';

module.exports = (request, options) => {
  if (request.startsWith(ORIGINAL)) return join(checkout, request.slice(ORIGINAL.length));
  let path;
  try {
    path = options.defaultResolver(request, options);
  } catch (error) {
    if (request.startsWith('.')) throw error;
    return tools.resolve(request);
  }
  const other = replaced.get(relative(checkout, path));
  return other === undefined ? path : join(__dirname, 'modules', other);
};
