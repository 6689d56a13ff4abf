// A microservice and its client in NestJS, which loads the package `kafkajs` itself: an event, a
// request with its reply, and a request that fails. Decorators are called as functions, to need no compiler.
const assert = require('node:assert/strict');
const { Controller, Module } = require('@nestjs/common');
const { NestFactory } = require('@nestjs/core');
const nest = require('@nestjs/microservices');
const { firstValueFrom } = require('rxjs');

const heard = Promise.withResolvers();

class Orders {
  created(order, context) {
    heard.resolve({ order, key: context.getMessage().key, topic: context.getTopic() });
  }

  total({ prices }) {
    if (prices.length === 0) throw new nest.RpcException('no prices');
    return { total: prices.reduce((sum, price) => sum + price) };
  }
}

// oxlint-disable-next-line no-extraneous-class -- a module of NestJS is one.
class Shop {}

function handle(method, pattern) {
  const { prototype } = Orders;
  nest.Payload()(prototype, method, 0);
  nest.Ctx()(prototype, method, 1);
  pattern(prototype, method, Object.getOwnPropertyDescriptor(prototype, method));
}

async function main([broker]) {
  assert.equal(require('kafkajs/package.json').name, 'odradek');
  handle('created', nest.EventPattern('order.created'));
  handle('total', nest.MessagePattern('order.total'));
  Controller()(Orders);
  Module({ controllers: [Orders] })(Shop);

  const optionsFor = (groupId) => ({ client: { brokers: [broker] }, consumer: { groupId } });
  const service = await NestFactory.createMicroservice(Shop, {
    transport: nest.Transport.KAFKA,
    options: { ...optionsFor('shop'), subscribe: { fromBeginning: true } },
    logger: false,
  });
  await service.listen();
  const client = new nest.ClientKafka({
    ...optionsFor('till'),
    subscribe: { fromBeginning: true },
  });
  client.subscribeToResponseOf('order.total');
  await client.connect();

  await firstValueFrom(client.emit('order.created', { key: 'ann', value: { item: 'tea' } }));
  assert.deepEqual(await heard.promise, {
    order: { item: 'tea' },
    key: 'ann',
    topic: 'order.created',
  });
  const totalOf = (prices) => firstValueFrom(client.send('order.total', { prices }));
  assert.deepEqual(await totalOf([2, 3]), { total: 5 });
  await assert.rejects(totalOf([]), { message: 'no prices' });
  await client.close();
  await service.close();
  process.exitCode = 0;
}

// Stays if a promise never settles.
process.exitCode = 1;
void main(process.argv.slice(2));
