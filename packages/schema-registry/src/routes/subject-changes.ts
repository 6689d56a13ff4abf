/** `/subjects`: the routes that register and delete. */
import { flag, Reply, text } from '@odradek/rest';
import * as z from 'zod/mini';
import { errors, unlessInvalid } from '../model/errors.ts';
import { optional, optionalList } from '../model/fields.ts';
import { metadataType } from '../model/metadata.ts';
import {
  checkRuleSet,
  mergeRuleSets,
  type RuleSet,
  ruleSetType,
  withoutMigrations,
  withoutRules,
} from '../model/rule-set.ts';
import { LATEST, type SchemaVersion, schemaOf, schemaType } from '../model/schema.ts';
import { deleteSubject, deleteVersion } from '../rules/delete.ts';
import { visible } from '../rules/find.ts';
import { findRegistered, register } from '../rules/register.ts';
import { isLarge, pauseIfLarge, withSchemaText } from '../work/large-text.ts';
import { demandReferences, permission, permittedSubject } from './permissions.ts';
import { parseVersion, route } from './route.ts';
import { show } from './show.ts';
import { versionOf } from './subjects.ts';

const tagsType = optionalList(
  z.object({
    schemaEntity: z.object({
      entityPath: z.string(),
      entityType: z.pipe(z.string().check(z.toLowerCase()), z.enum(['sr_record', 'sr_field'])),
    }),
    tags: z.array(z.string()),
  }),
);
const versionNumber = optional(z.int32().check(z.gte(LATEST)));

const registrationType = z.extend(schemaType, {
  id: optional(z.int32()),
  version: versionNumber,
  schemaTagsToAdd: tagsType,
  schemaTagsToRemove: tagsType,
  propagateSchemaTags: optional(z.boolean()),
});

const taggingType = z.object({
  newVersion: versionNumber,
  tagsToAdd: tagsType,
  tagsToRemove: tagsType,
  metadata: optional(metadataType),
  ruleSet: optional(ruleSetType),
  rulesToMerge: optional(ruleSetType),
  rulesToRemove: optionalList(z.string()),
});

export const subjectChangeRoutes = [
  route('POST /subjects/:subject/versions', {
    summary: 'Registers a schema',
    query: { normalize: flag, force: flag, format: text },
    body: registrationType,
    isAudited: true,
    handle: async (request, registry) => {
      const { query, body, caller } = request;
      const subject = permittedSubject(request, registry.state, 'Write');
      if (query.force) caller.demand(permission('AlterConfigs', subject));
      demandReferences(caller, subject, body);
      // Clients send the id -1 and the version 0 for none.
      const id = (body.id ?? -1) < 0 ? undefined : body.id;
      const changesTags = (body.schemaTagsToAdd ?? body.schemaTagsToRemove) !== undefined;
      const version = body.version || (changesTags ? LATEST : undefined);
      const registration = { ...body, ...query, subject, id, version };
      await pauseIfLarge(body);
      // This registry may not know a referenced schema yet, so errors are left to the leader.
      const known = await findRegistered(registry, registration).catch(unlessInvalid);
      if (known !== undefined) return answerOf(await show(registry, known, query));
      const answer = await registry.writer.write(request, async () => {
        await pauseIfLarge(body);
        const { entries, result } = await register(registry, registration);
        await pauseIfLarge(result);
        return { entries, result: await answerOf(await show(registry, result, query)) };
      });
      await pauseIfLarge(body);
      return answer;
    },
  }),

  route('POST /subjects/:subject/versions/:version/tags', {
    summary: 'Registers a copy of a version with other tags, metadata or rules',
    body: taggingType,
    isAudited: true,
    handle: (request, registry) => {
      const { body } = request;
      const { state } = registry;
      const subject = permittedSubject(request, state, 'Write');
      const original = versionOf(request, state);
      return registry.writer.write(request, async () => {
        const { entries, result } = await register(registry, {
          ...schemaOf(original),
          subject,
          version: body.newVersion || LATEST,
          metadata: body.metadata ?? original.metadata,
          ruleSet: changedRules(body, visible(state.versionsOf(subject)).at(-1)?.ruleSet),
          schemaTagsToAdd: body.tagsToAdd,
          schemaTagsToRemove: body.tagsToRemove,
          normalize: false,
          force: false,
        });
        return { entries, result: await answerOf(result) };
      });
    },
  }),

  route('DELETE /subjects/:subject', {
    summary: 'Deletes all versions of a subject',
    query: { permanent: flag },
    isAudited: true,
    handle: (request, { state, writer }) => {
      const subject = permittedSubject(request, state, 'Delete');
      return writer.write(request, () => deleteSubject(state, subject, request.query));
    },
  }),

  route('DELETE /subjects/:subject/versions/:version', {
    summary: 'Deletes a version',
    query: { permanent: flag },
    isAudited: true,
    handle: (request, { state, writer }) => {
      const subject = permittedSubject(request, state, 'Delete');
      const version = parseVersion(request.params.version);
      return writer.write(request, () => deleteVersion(state, { subject, version }, request.query));
    },
  }),
];

async function answerOf(registered: SchemaVersion): Promise<object> {
  const { id, version, guid } = registered;
  const answer = { id, version, guid, ...schemaOf(registered) };
  if (!isLarge(answer)) return answer;
  return new Reply(200, await withSchemaText(JSON.stringify({ ...answer, schema: '' }), answer));
}

function changedRules(
  { ruleSet, rulesToMerge, rulesToRemove }: z.infer<typeof taggingType>,
  latest: RuleSet | undefined,
): RuleSet | undefined {
  if (rulesToMerge === undefined && rulesToRemove === undefined) return ruleSet;
  if (ruleSet !== undefined) {
    throw errors.invalidRuleSet('give either ruleSet, or rulesToMerge and rulesToRemove');
  }
  checkRuleSet(rulesToMerge);
  const merged = mergeRuleSets(withoutMigrations(latest), rulesToMerge);
  return merged && withoutRules(merged, new Set(rulesToRemove));
}
