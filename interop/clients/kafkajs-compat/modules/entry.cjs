module.exports = { ...odradekKafkajs, Kafka: require('./clients.cjs').Kafka };
