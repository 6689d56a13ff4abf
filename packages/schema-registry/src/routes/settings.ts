/** `/config` and `/mode`, each for the default context and for a subject or another context. */
import { flag, type Route, type RouteRequest } from '@odradek/rest';
import { compatibilityLevels } from '@odradek/schemas';
import * as z from 'zod/mini';
import { type Config, configType } from '../model/config.ts';
import { errors } from '../model/errors.ts';
import { optional } from '../model/fields.ts';
import { normalized, unqualified } from '../model/subjects.ts';
import { configInForce, deleteConfig, ownConfig, updateConfig } from '../rules/config.ts';
import { deleteMode, modeInForce, ownMode, setMode } from '../rules/mode.ts';
import { permission } from './permissions.ts';
import { type Registry, route } from './route.ts';

const UNSUPPORTED = 'is not supported by this registry';

/** A request calls the level `compatibility`, and a response to GET `compatibilityLevel`. */
const configChangeType = z.extend(configType, {
  compatibility: optional(z.string()),
  validateRules: optional(z.literal(false, UNSUPPORTED)),
  aliasForDeks: optional(z.literal('', UNSUPPORTED)),
});

const ofSubjects = [
  route('GET /config/:subject', {
    summary: 'Gets a config',
    query: { defaultToGlobal: flag },
    handle: (request, registry) => {
      const scope = scopeToRead(request);
      const config = (request.query.defaultToGlobal ? configInForce : ownConfig)(registry, scope);
      if (config === undefined) throw errors.noConfig(scope);
      return config;
    },
  }),

  route('PUT /config/:subject', {
    summary: 'Changes the given fields of a config',
    body: configChangeType,
    isAudited: true,
    handle: (request, registry) => {
      const scope = scopeToChange(request);
      const changes = changesOf(request.body);
      return registry.writer.write(request, () => {
        const { entries, result } = updateConfig(registry, scope, changes);
        const { compatibilityLevel: compatibility, ...rest } = result;
        return { entries, result: { compatibility, ...rest } };
      });
    },
  }),

  route('DELETE /config/:subject', {
    summary: 'Deletes a config',
    isAudited: true,
    handle: (request, registry) => {
      const scope = scopeToChange(request);
      return registry.writer.write(request, () => deleteConfig(registry, scope));
    },
  }),

  route('GET /mode/:subject', {
    summary: 'Gets a mode',
    query: { defaultToGlobal: flag },
    handle: (request, { state }) => {
      const scope = scopeToRead(request);
      const mode = (request.query.defaultToGlobal ? modeInForce : ownMode)(state, scope);
      if (mode === undefined) throw errors.noMode(scope);
      return { mode };
    },
  }),

  route('PUT /mode/:subject', {
    summary: 'Sets a mode',
    query: { force: flag },
    body: z.object({ mode: optional(z.string()) }),
    isAudited: true,
    handle: (request, { state, writer }) => {
      const scope = scopeToChange(request);
      // An import chooses ids, which all subjects of a context share.
      const isImport = request.body.mode?.toUpperCase() === 'IMPORT';
      if (isImport) request.caller.demand(permission('AlterConfigs', ''));
      return writer.write(request, () =>
        setMode(state, scope, { ...request.body, ...request.query }),
      );
    },
  }),

  route('DELETE /mode/:subject', {
    summary: 'Deletes a mode',
    query: { recursive: flag },
    isAudited: true,
    handle: (request, { state, writer }) => {
      const scope = scopeToChange(request);
      return writer.write(request, () => deleteMode(state, scope, request.query));
    },
  }),
];

export const settingRoutes = ofSubjects.flatMap((each) => [forDefaultContext(each), each]);

function forDefaultContext(ofSubject: Route<Registry>): Route<Registry> {
  return {
    ...ofSubject,
    path: ofSubject.path.replace('/:subject', ''),
    handle: (request, registry) =>
      ofSubject.handle({ ...request, params: { subject: '' } }, registry),
  };
}

/** Everybody may read what subjects inherit. */
function scopeToRead({ params, caller }: RouteRequest<'subject'>): string {
  const scope = normalized(params.subject);
  if (unqualified(scope) !== '') caller.demand(permission('Describe', scope));
  return scope;
}

function scopeToChange({ params, caller }: RouteRequest<'subject'>): string {
  const scope = normalized(params.subject);
  caller.demand(permission('AlterConfigs', scope));
  return scope;
}

function changesOf(body: z.infer<typeof configChangeType>): Config {
  const changes = configType.parse(body);
  if (!('compatibility' in body)) return changes;
  const { compatibility: text } = body;
  const level = compatibilityLevels.find((each) => each === text?.toUpperCase());
  if (text !== undefined && level === undefined)
    throw errors.invalidCompatibility(text, compatibilityLevels);
  return { ...changes, compatibilityLevel: level };
}
