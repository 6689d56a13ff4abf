import { test } from 'node:test';
import { record, setUp } from '../testing/api.ts';

const order = record('Order', 'id');
const other = record('Other', 'id');

test('a config changes field by field, and is inherited', async (t) => {
  const { api } = await setUp(t);
  await api.expect('PUT /config', { compatibility: 'FULL' }, { compatibility: 'FULL' });
  await api.expect('PUT /config', { compatibility: 'FULL', normalize: true }, { normalize: true });
  await api.expect('GET /config/a?defaultToGlobal=true', {
    compatibilityLevel: 'FULL',
    normalize: true,
  });
  await api.register(
    'a',
    { schemaType: 'JSON', schema: '{"type":"string","title":"A"}' },
    { id: 1 },
  );
  await api.register(
    'b',
    { schemaType: 'JSON', schema: '{"title":"A","type":"string"}' },
    { id: 1 },
  );
  await api.expect(
    'PUT /config',
    { compatibility: 'FULL', normalize: undefined },
    { normalize: null },
  );
  await api.expect('DELETE /config', { compatibilityLevel: 'FULL' });
  await api.expect('GET /config', { compatibilityLevel: 'BACKWARD' });
  await api.call('PUT /config/:.__GLOBAL:', { compatibility: 'NONE' });
  await api.expect('GET /config/:.x:a?defaultToGlobal=true', { compatibilityLevel: 'NONE' });
  await api.expect('PUT /config', 422, { validateRules: true });
});

test('an alias leads to another subject', async (t) => {
  const { api } = await setUp(t);
  await api.call('PUT /config/old', { alias: 'new' });
  await api.register('old', order);
  await api.expect('GET /subjects', ['new']);
  await api.expect('GET /subjects/old/versions/1', { subject: 'new' });
  await api.expect('GET /schemas?subjectPrefix=old&aliases=true', { length: 1 });
});

test('a read-only subject answers for the schemas that it has, and takes no others', async (t) => {
  const { api } = await setUp(t);
  await api.register('a', order);
  await api.call('PUT /mode', { mode: 'readonly' });
  await api.register('a', order, { id: 1 });
  await api.register('b', order, 42205);
  await api.expect('DELETE /subjects/a', 42205);
  await api.call('PUT /mode/b', { mode: 'READWRITE' });
  await api.register('b', order);
  await api.call('PUT /mode', { mode: 'READONLY_OVERRIDE' });
  await api.expect('DELETE /subjects/b', 42205);
  await api.expect('DELETE /mode?recursive=true', { mode: 'READONLY_OVERRIDE' });
  await api.expect('GET /mode/b', 40409);
  await api.expect('PUT /mode', 42204, { mode: 'OPEN' });
});

test('an import keeps ids and versions, and overwrites nothing', async (t) => {
  const { api } = await setUp(t);
  await api.register('a', { ...order, id: 70 }, 42205);
  await api.call('PUT /mode', { mode: 'IMPORT' });
  await api.register('a', order, 42205);
  await api.register('a', { ...order, id: 70, version: 7 }, { id: 70, version: 7 });
  await api.register('a', { ...order, id: 70, version: 7 }, { id: 70, version: 7 });
  await api.register('b', { ...other, id: 70 }, 42205);
  await api.register('a', { ...other, id: 30, version: 7 }, 42205);
  await api.register('a', { ...other, id: 30, version: 3 });
  await api.expect('GET /subjects/a/versions', [3, 7]);
  await api.call('DELETE /mode');
  await api.register('a', record('Order'), { id: 71, version: 8 });
  await api.expect('PUT /mode', 42205, { mode: 'IMPORT' });
});

test('each context has its own ids, subjects and config', async (t) => {
  const { api } = await setUp(t);
  await api.register(':.:a', order, { id: 1 });
  await api.expect('POST /contexts/.test/subjects/b/versions', { id: 1 }, other);
  await api.expect('GET /contexts', ['.', '.test']);
  await api.expect('GET /subjects', [':.test:b', 'a']);
  await api.expect('GET /contexts/test/subjects', [':.test:b']);
  await api.expect('GET /schemas/ids/1', order);
  await api.expect('GET /schemas/ids/1?subject=b', other);
  await api.expect('GET /contexts/.test/schemas/ids/1', other);
  await api.expect('GET /subjects/b/versions/1', { subject: ':.test:b' });
  await api.call('PUT /contexts/.test/config', { compatibility: 'NONE' });
  await api.register(':.test:b', order, { id: 2 });
  await api.register('a', other, 40901);
  await api.expect('DELETE /contexts/.test', 42211);
  await api.call('DELETE /subjects/:.test:b');
  await api.call('DELETE /subjects/:.test:b?permanent=true');
  await api.call('DELETE /contexts/.test');
  await api.expect('GET /contexts', ['.']);
});

test('the server describes itself', async (t) => {
  const { api } = await setUp(t);
  await api.expect('GET /openapi.json', { openapi: '3.1.0' });
  await api.expect('GET /v1/metadata/id', { id: '' });
});
