module.exports = odradekKafkajs.Partitioners;
