// Sends the requests of ../schema-registry.jsonl to an empty registry, and stores its answers there.
import { readFileSync, writeFileSync } from 'node:fs';

const [url] = process.argv.slice(2);
const file = new URL('../schema-registry.jsonl', import.meta.url);
const lines = [];
for (const line of readFileSync(file, 'utf8').trim().split('\n')) {
  const { request, body, confluent } = JSON.parse(line);
  const [method, path] = request.split(' ');
  const headers = { 'content-type': 'application/vnd.schemaregistry.v1+json' };
  const response = await fetch(url + path, { method, headers, body: JSON.stringify(body) });
  const text = response.status === 500 ? 'null' : await response.text();
  // Registries word their messages differently.
  const answer = JSON.parse(text, (key, value) =>
    /^messages?$/.test(key) ? undefined : value,
  );
  lines.push(JSON.stringify({ request, body, status: response.status, answer, confluent }));
}
writeFileSync(file, `${lines.join('\n')}\n`);
