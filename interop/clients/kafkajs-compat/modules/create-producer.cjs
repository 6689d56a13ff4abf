module.exports = require('./clients.cjs').createProducer;
