/** Describes routes as an OpenAPI 3.1 document. */
import * as z from 'zod/mini';
import type { Route } from './route.ts';

export function openApi<Service>(
  info: { readonly title: string; readonly version: string },
  routes: readonly Route<Service>[],
): object {
  const byPath = Map.groupBy(routes, ({ path }) => path.replaceAll(/:(\w+)/g, '{$1}'));
  const paths = [...byPath].map(([path, own]) => [
    path,
    Object.fromEntries(own.map((route) => [route.method.toLowerCase(), operationOf(route)])),
  ]);
  return { openapi: '3.1.0', info, paths: Object.fromEntries(paths) };
}

function operationOf<Service>({ path, summary, query = {}, body }: Route<Service>): object {
  const inPath = [...path.matchAll(/:(\w+)/g)].map(([, name]) => ({
    name,
    in: 'path',
    required: true,
    schema: { type: 'string' },
  }));
  const inQuery = Object.entries(query).map(([name, { schema }]) => ({
    name,
    in: 'query',
    schema: jsonSchemaOf(schema),
  }));
  return {
    summary,
    parameters: [...inPath, ...inQuery],
    requestBody: body && { content: { 'application/json': { schema: jsonSchemaOf(body) } } },
    responses: {
      '2XX': { description: 'Success' },
      default: { description: 'An object with `error_code` and `message`' },
    },
  };
}

function jsonSchemaOf(schema: z.core.$ZodType): object {
  return { ...z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }), $schema: undefined };
}
