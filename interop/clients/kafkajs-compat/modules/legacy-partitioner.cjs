module.exports = odradekKafkajs.Partitioners.LegacyPartitioner;
