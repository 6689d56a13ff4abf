/** `/compatibility`: tests a schema without registering it. */
import { flag, HttpError, type RouteRequest } from '@odradek/rest';
import { errors } from '../model/errors.ts';
import { LATEST, type Schema, schemaType } from '../model/schema.ts';
import { candidateOf, withInherited } from '../rules/candidate.ts';
import { faultsOf } from '../rules/compatibility.ts';
import { configInForce } from '../rules/config.ts';
import { pickVersion, visible } from '../rules/find.ts';
import { demandReferences, permittedSubject } from './permissions.ts';
import { parseVersion, type Registry, route } from './route.ts';

const testing = { query: { normalize: flag, verbose: flag }, body: schemaType };

export const compatibilityRoutes = [
  route('POST /compatibility/subjects/:subject/versions', {
    summary: 'Tests whether a schema could be registered',
    ...testing,
    handle: (request, registry) => test(request, registry),
  }),

  route('POST /compatibility/subjects/:subject/versions/:version', {
    summary: 'Tests a schema against one version',
    ...testing,
    handle: (request, registry) => test(request, registry, parseVersion(request.params.version)),
  }),
];

async function test(
  request: RouteRequest<'subject', { normalize: boolean; verbose: boolean }, Schema>,
  registry: Registry,
  number?: number,
): Promise<object> {
  const { normalize, verbose } = request.query;
  const subject = permittedSubject(request, registry.state);
  demandReferences(request.caller, subject, request.body);
  let earlier = visible(registry.state.versionsOf(subject));
  if (number !== undefined) {
    const version = pickVersion(earlier, number);
    if (version === undefined && number !== LATEST) throw errors.versionNotFound(number);
    earlier = version === undefined ? [] : [version];
  }
  try {
    const schema = withInherited(request.body, earlier.at(-1), configInForce(registry, subject));
    const candidate = await candidateOf(registry, subject, schema, { normalize, isNew: true });
    const messages = await faultsOf(registry, candidate, earlier);
    return { is_compatible: messages.length === 0, messages: verbose ? messages : undefined };
  } catch (error) {
    if (!(verbose && error instanceof HttpError)) throw error;
    return { is_compatible: false, messages: [error.message] };
  }
}
