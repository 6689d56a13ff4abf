/** Replays what Karapace has answered: see vectors/README.md. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { setUp } from '../testing/api.ts';

interface Answered {
  readonly status: number;
  readonly answer: unknown;
}

interface Vector extends Answered {
  readonly request: string;
  readonly body?: unknown;
  readonly confluent?: Answered;
}

const file = new URL('../../../../vectors/schema-registry.jsonl', import.meta.url);

test("answers as Karapace does, or as Confluent's registry where the two differ", async (t) => {
  const { api } = await setUp(t);
  const differences: string[] = [];
  for (const [index, line] of readFileSync(file, 'utf8').trim().split('\n').entries()) {
    const vector: Vector = JSON.parse(line);
    const { status, answer } = vector.confluent ?? vector;
    const response = await api.send(vector.request, vector.body);
    const ours: unknown = await response.json();
    assert.equal(response.headers.get('content-type'), 'application/vnd.schemaregistry.v1+json');
    if (response.status === status && includes(ours, answer)) continue;
    differences.push(
      `${index + 1} ${vector.request}: ${JSON.stringify(answer)}, not ${JSON.stringify(ours)}`,
    );
  }
  assert.deepEqual(differences, []);
});

/** Newer registries have more fields, and Karapace sorts the keys within a schema's text. */
function includes(ours: unknown, theirs: unknown): boolean {
  if (isJson(theirs) && isJson(ours)) {
    return isDeepStrictEqual(JSON.parse(ours), JSON.parse(theirs));
  }
  if (!(theirs instanceof Object && ours instanceof Object)) return (ours ?? null) === theirs;
  return Object.getOwnPropertyNames(theirs).every((key) =>
    includes(Reflect.get(ours, key), Reflect.get(theirs, key)),
  );
}

function isJson(value: unknown): value is string {
  return typeof value === 'string' && value.startsWith('{');
}
