module.exports = odradekKafkajs.AssignerProtocol;
