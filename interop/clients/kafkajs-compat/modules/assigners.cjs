module.exports = odradekKafkajs.PartitionAssigners;
