// Loaded into the processes of a pod, which share the machine's network: "all addresses" means the pod's own.
const { Server } = require('node:net');

const listen = Object.getOwnPropertyDescriptor(Server.prototype, 'listen').value;
Server.prototype.listen = function (where, ...rest) {
  const options = typeof where === 'number' ? { port: where } : where;
  const host = typeof rest[0] === 'string' ? rest.shift() : options.host;
  const isAll = options.port !== undefined && [undefined, '', '0.0.0.0', '::'].includes(host);
  return listen.call(
    this,
    { ...options, host: isAll ? process.env.TEST_POD_ADDRESS : host },
    ...rest,
  );
};
