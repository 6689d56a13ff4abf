/** KafkaJS's own cluster class, which connects to our brokers and remembers its options. */
const Cluster = require('original:src/cluster/index.js');
const { moved } = require('./clients.cjs');

module.exports = class extends Cluster {
  constructor(options) {
    super({ ...options, brokers: options.brokers.map(moved) });
    this.asked = options;
  }
};
