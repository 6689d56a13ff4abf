/** `/subjects`: the routes that read subjects and their versions. */
import { flag, Reply, type RouteRequest, text, texts } from '@odradek/rest';
import { errors } from '../model/errors.ts';
import { type SchemaVersion, schemaType } from '../model/schema.ts';
import { ALL_CONTEXTS, hasPrefix } from '../model/subjects.ts';
import { type DeletedFilter, existingVersions, findVersion, visible } from '../rules/find.ts';
import { lookUp } from '../rules/look-up.ts';
import type { RegistryState } from '../store/state.ts';
import { demandReferences, maySee, permission, permittedSubject } from './permissions.ts';
import { page, paging, parseVersion, route } from './route.ts';
import { show, showing } from './show.ts';

export const subjectRoutes = [
  route('GET /subjects', {
    summary: 'Lists subjects',
    query: { subjectPrefix: text, deleted: flag, deletedOnly: flag, ...paging },
    handle: ({ query, caller }, { state }) => {
      const { subjectPrefix = ALL_CONTEXTS } = query;
      const subjects = state.subjects.filter((subject) => {
        const isDeleted = state.versionsOf(subject).every(({ deleted }) => deleted);
        const isWanted = query.deletedOnly ? isDeleted : query.deleted || !isDeleted;
        return isWanted && hasPrefix(subject, subjectPrefix) && maySee(caller, subject);
      });
      return page(subjects, query);
    },
  }),

  route('POST /subjects/:subject', {
    summary: 'Finds the version that has a schema',
    query: { normalize: flag, deleted: flag, format: text },
    body: schemaType,
    handle: async (request, registry) => {
      const { query, body, caller } = request;
      const subject = permittedSubject(request, registry.state);
      demandReferences(caller, subject, body);
      const found = await lookUp(registry, subject, body, query);
      caller.demand(permission('Describe', found.subject));
      return show(registry, found, query);
    },
  }),

  route('GET /subjects/:subject/metadata', {
    summary: 'Finds the latest version whose metadata has these properties',
    query: { key: texts, value: texts, deleted: flag, format: text },
    handle: (request, registry) => {
      const { query } = request;
      const subject = permittedSubject(request, registry.state);
      const found = existingVersions(registry.state, subject, query).findLast(({ metadata }) =>
        query.key.every((key, index) => metadata?.properties?.[key] === query.value[index]),
      );
      if (found === undefined) throw errors.schemaNotFound();
      return show(registry, found, query);
    },
  }),

  route('GET /subjects/:subject/versions', {
    summary: 'Lists the versions of a subject',
    query: { deleted: flag, deletedOnly: flag, deletedAsNegative: flag, ...paging },
    handle: (request, { state }) => {
      const { deleted, deletedOnly, deletedAsNegative } = request.query;
      const filter = { deleted: deleted || deletedOnly || deletedAsNegative };
      const numbers = existingVersions(state, permittedSubject(request, state), filter)
        .filter((each) => each.deleted || !deletedOnly)
        .map((each) => (each.deleted && deletedAsNegative ? -each.version : each.version));
      return page(numbers, request.query);
    },
  }),

  route('GET /subjects/:subject/versions/:version', {
    summary: 'Gets a version',
    query: { deleted: flag, ...showing },
    handle: (request, registry) =>
      show(registry, versionOf(request, registry.state, request.query), request.query),
  }),

  route('GET /subjects/:subject/versions/:version/schema', {
    summary: 'Gets only the text of a version',
    query: { deleted: flag, format: text },
    handle: async (request, registry) => {
      const version = versionOf(request, registry.state, request.query);
      return new Reply(200, (await show(registry, version, request.query)).schema);
    },
  }),

  route('GET /subjects/:subject/versions/:version/referencedby', {
    summary: 'Lists the ids of the schemas that refer to a version',
    query: { deleted: flag, ...paging },
    handle: (request, { state }) => {
      const referrers = state.referrersOf(versionOf(request, state, { deleted: true }));
      const ids = new Set(visible(referrers, request.query).map(({ id }) => id));
      return page(
        [...ids].sort((a, b) => a - b),
        request.query,
      );
    },
  }),
];

export function versionOf(
  request: RouteRequest<'subject' | 'version'>,
  state: RegistryState,
  filter?: DeletedFilter,
): SchemaVersion {
  const subject = permittedSubject(request, state);
  const found = findVersion(state, subject, parseVersion(request.params.version), filter);
  // It may be from another context.
  request.caller.demand(permission('Describe', found.subject));
  return found;
}
