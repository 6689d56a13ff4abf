module.exports = odradekKafkajs.PartitionAssigners.roundRobin;
