module.exports = require('./clients.cjs').createConsumer;
