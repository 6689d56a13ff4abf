/**
 * Maps the distinguished name of a certificate to a principal, with rules such as
 * `RULE:^CN=(.*?),.*$/$1/L,DEFAULT`. The first rule that matches the whole name applies.
 *
 * Spec: KIP-371.
 */
import { invalidValue } from '@odradek/world/settings/values';
import { compiled, inCase, replaced } from './java-patterns.ts';

type Rule = (distinguishedName: string) => string | undefined;

const SETTING = 'ssl.principal.mapping.rules';
const ruleForm = /(DEFAULT)|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?).*?|(.*?)/;
const splitForm = new RegExp(`\\s*(${ruleForm.source})\\s*(?:,\\s*|$)`, 'g');
const wholeForm = new RegExp(`^(?:${ruleForm.source})$`);

export class PrincipalMapping {
  readonly #rules: readonly Rule[];

  /** Throws `ConfigError`. */
  constructor(text: string) {
    const texts = [...text.trim().matchAll(splitForm)].map((match) => match[1] ?? '');
    this.#rules = texts.filter((rule) => rule !== '').map((rule) => ruleOf(rule, text));
  }

  /** Returns `undefined` if no rule matches; then the client is refused. */
  nameOf(distinguishedName: string): string | undefined {
    for (const rule of this.#rules) {
      const name = rule(distinguishedName);
      if (name !== undefined) return name;
    }
    return undefined;
  }
}

function ruleOf(text: string, all: string): Rule {
  const match = wholeForm.exec(text);
  if (match?.[1] !== undefined) return (name) => name;
  const [, , pattern, replacement, letters] = match ?? [];
  if (pattern === undefined || replacement === undefined) {
    throw invalidValue(SETTING, all, `Invalid rule: ${text}`);
  }
  const invalid = (reason: string) => invalidValue(SETTING, all, reason);
  const whole = compiled(`^(?:${pattern})$`, '', invalid);
  const each = compiled(pattern, 'g', invalid);
  return (name) =>
    whole.test(name) ? inCase(replaced(name, each, replacement), letters) : undefined;
}
