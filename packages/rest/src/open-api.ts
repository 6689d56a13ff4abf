/** Describes routes as an OpenAPI 3.1 document. */
import * as z from 'zod/mini';
import type { Route } from './route.ts';

/** Elsewhere than after a slash, a colon is written twice and stands for itself. */
const PATH_PARAMETER = /\/:(\w+)/g;
const json = ['application/json'];

export function openApi<Service>(
  info: { readonly title: string; readonly version: string },
  routes: readonly Route<Service>[],
): object {
  const byPath = Map.groupBy(routes, ({ path }) =>
    path.replaceAll(PATH_PARAMETER, '/{$1}').replaceAll('::', ':'),
  );
  const paths = [...byPath].map(([path, own]) => [
    path,
    Object.fromEntries(own.map((route) => [route.method.toLowerCase(), operationOf(route)])),
  ]);
  return { openapi: '3.1.0', info, paths: Object.fromEntries(paths) };
}

function operationOf<Service>(route: Route<Service>): object {
  const {
    path,
    summary,
    query = {},
    body,
    bodyTypes = json,
    response,
    responseTypes = json,
  } = route;
  const inPath = [...path.matchAll(PATH_PARAMETER)].map(([, name]) => ({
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
    requestBody: body && { content: contentOf(body, bodyTypes) },
    responses: {
      '2XX': { description: 'Success', content: response && contentOf(response, responseTypes) },
      default: { description: 'An object with `error_code` and `message`' },
    },
  };
}

function contentOf(schema: z.core.$ZodType, types: readonly string[]): object {
  return Object.fromEntries(types.map((type) => [type, { schema: jsonSchemaOf(schema) }]));
}

function jsonSchemaOf(schema: z.core.$ZodType): object {
  return { ...z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }), $schema: undefined };
}
