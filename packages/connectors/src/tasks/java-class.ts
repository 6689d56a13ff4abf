import { ConfigError, type Setting, setting } from '@odradek/connect';

/** A setting with which Java's plugin chooses a class. Here the package may be left out. */
export function javaClass<const Value>(
  classes: Readonly<Record<string, Value>>,
): (documentation: string, fallback: string) => Setting<Value> {
  const choices = Object.keys(classes);
  const parse = (text: string): Value => {
    const found = Object.entries(classes).find(
      ([name]) => name.toLowerCase() === text.split('.').at(-1)?.toLowerCase(),
    );
    if (found === undefined) throw new ConfigError(`must be one of ${choices.join(', ')}`);
    return found[1];
  };
  return (documentation, fallback) => ({
    ...setting.parsed(parse)(documentation, fallback),
    choices,
  });
}
