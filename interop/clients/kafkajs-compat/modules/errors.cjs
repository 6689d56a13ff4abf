/** Our errors, and those that only KafkaJS's own modules use. */
module.exports = { ...require('original:src/errors.js'), ...odradekKafkajs };
