/**
 * Kafka's ACLs have no type for subjects, so those of topics count: `orders-key` and `orders-value`
 * belong to the topic `orders`, and any other subject to a topic of its own name. Contexts belong
 * to the cluster.
 */
import type { Caller, Permission, RouteRequest } from '@odradek/rest';
import type { Schema } from '../model/schema.ts';
import { relativeTo, unqualified } from '../model/subjects.ts';
import { resolveSubject } from '../rules/find.ts';
import type { RegistryState } from '../store/state.ts';

export function permission(operation: Permission['operation'], scope: string): Permission {
  return unqualified(scope) === ''
    ? { operation, resourceType: 'Cluster', resourceName: 'kafka-cluster' }
    : { operation, resourceType: 'Topic', resourceName: scope.replace(/-(key|value)$/, '') };
}

export function maySee(caller: Caller, subject: string): boolean {
  return caller.may(permission('Describe', subject));
}

/** The subject of a request, after its alias. Throws 403. */
export function permittedSubject(
  { params, caller }: Pick<RouteRequest<'subject'>, 'params' | 'caller'>,
  state: RegistryState,
  operation: Permission['operation'] = 'Describe',
): string {
  const subject = resolveSubject(state, params.subject);
  caller.demand(permission(operation, subject));
  return subject;
}

/** A reference would show the schema that it names. */
export function demandReferences(
  caller: Caller,
  subject: string,
  { references = [] }: Schema,
): void {
  for (const each of references)
    caller.demand(permission('Describe', relativeTo(subject, each.subject)));
}
