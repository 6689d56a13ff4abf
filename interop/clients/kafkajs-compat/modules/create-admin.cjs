module.exports = require('./clients.cjs').createAdmin;
