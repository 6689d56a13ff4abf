module.exports = odradekKafkajs.Partitioners.DefaultPartitioner;
