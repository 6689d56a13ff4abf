/**
 * Maps a Kerberos principal to a user name, with rules such as `RULE:[2:$1@$0](.*@SHOP)s/@.*$//L`. The first
 * rule that matches applies. `DEFAULT` takes the first part of a principal of the default realm.
 *
 * Spec: `auth_to_local` of MIT's krb5.conf, with Kafka's `/L` and `/U`.
 */
import type { KerberosClient } from '@odradek/world';
import { invalidValue } from '@odradek/world/settings/values';
import { compiled, inCase, replaced } from './java-patterns.ts';

/** `parts` has the realm first, as `$0` counts. */
type Rule = (parts: readonly string[], defaultRealm: string | undefined) => string | undefined;

export const KERBEROS_RULES = 'sasl.kerberos.principal.to.local.rules';
const ruleForm =
  /^RULE:\[(?<count>\d+):(?<format>[^\]]*)\](?:\((?<filter>[^)]*)\))?(?:s\/(?<from>[^/]*)\/(?<to>[^/]*)\/(?<all>g)?)?\/?(?<letters>[LU])?$/;
/** A name with escapes is refused, since it could be taken for another. */
const principalForm = /^([^/@\\]+)(?:\/([^/@\\]*))?@([^/@\\]+)$/;

/** The function returns `undefined` for a client that gets no name. Throws `ConfigError`. */
export function kerberosNames(
  texts: readonly string[],
): (client: KerberosClient) => string | undefined {
  const rules = texts.map(ruleOf);
  return ({ principal, defaultRealm }) => {
    const [, primary, instance, realm] = principalForm.exec(principal) ?? [];
    if (primary === undefined || realm === undefined) return undefined;
    const parts = instance === undefined ? [realm, primary] : [realm, primary, instance];
    const name = rules.map((rule) => rule(parts, defaultRealm)).find((each) => each !== undefined);
    // As in Kafka, a rule that leaves a separator refuses the client, whatever later rules say.
    return name === undefined || /^$|[/@]/.test(name) ? undefined : name;
  };
}

function ruleOf(text: string): Rule {
  if (text === 'DEFAULT')
    return ([realm, primary], defaultRealm) => (realm === defaultRealm ? primary : undefined);
  const invalid = (reason: string) => invalidValue(KERBEROS_RULES, text, reason);
  const { count, format, filter, from, to = '', all, letters } = ruleForm.exec(text)?.groups ?? {};
  if (format === undefined) throw invalid(`Invalid rule: ${text}`);
  for (const [, index] of format.matchAll(/\$(\d*)/g))
    if (index === '' || Number(index) > Number(count))
      throw invalid(`$${index} is not one of the ${count} parts of a principal, nor its realm`);
  const matches = compiled(`^(?:${filter ?? '.*'})$`, '', invalid);
  const pattern = from === undefined ? undefined : compiled(from, all ?? '', invalid);
  return (parts) => {
    if (parts.length - 1 !== Number(count)) return undefined;
    const base = format.replaceAll(/\$(\d+)/g, (_, index: string) => parts[Number(index)] ?? '');
    if (!matches.test(base)) return undefined;
    return inCase(pattern === undefined ? base : replaced(base, pattern, to), letters);
  };
}
