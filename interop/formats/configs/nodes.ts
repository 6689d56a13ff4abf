/**
 * Compares how we and Java read settings files, and the errors for invalid ones.
 */
import {
  BrokerValues,
  ConfigError,
  checkBroker,
  parseProperties,
} from '@odradek/broker/testing/settings';

export interface KafkaNode {
  /** Not an object, because JSON.parse of V8 14.6 can confuse escaped keys. */
  readonly read: readonly (readonly [string, string])[];
  readonly unreadable: string | null;
  readonly refused: string | null;
}

/** The differences in the parsed settings. */
export function compareSyntax(texts: readonly string[], kafka: readonly KafkaNode[]): string[] {
  return texts.flatMap((text, index) => {
    const theirs = kafka[index];
    if (theirs === undefined) return [`${JSON.stringify(text)}: no answer of Java`];
    const { unreadable } = theirs;
    const expected = unreadable ?? JSON.stringify(theirs.read.filter(isSetting));
    const ours = readText(text);
    // For files that Java cannot read, our message starts with the same text, followed by the
    // position and advice.
    const saysAsMuch = ours.startsWith(expected.replace(/\.$/, ''));
    const isSame = typeof unreadable === 'string' ? saysAsMuch : ours === expected;
    return isSame ? [] : [`${JSON.stringify(text)}: ${ours}; Java: ${expected}`];
  });
}

function readText(text: string): string {
  try {
    const read = [...parseProperties(text)].toSorted(([a], [b]) => (a < b ? -1 : 1));
    return JSON.stringify(read.filter(isSetting));
  } catch (error) {
    if (error instanceof SyntaxError) return error.message;
    throw error;
  }
}

/** Java creates a setting without a name for some continuation lines, which is ignored. */
function isSetting([name]: readonly [string, string]): boolean {
  return name !== '';
}

/** The differences in the errors. */
export function compareStarts(files: readonly string[], kafka: readonly KafkaNode[]): string[] {
  return files.flatMap((file, index) => {
    const ours = refusal(file);
    const theirs = kafka[index]?.refused ?? null;
    return ours === theirs ? [] : [`${JSON.stringify(file)}: ${ours}; Kafka: ${theirs}`];
  });
}

function refusal(file: string): string | null {
  try {
    checkBroker(new BrokerValues(parseProperties(file)));
    return null;
  } catch (error) {
    if (error instanceof ConfigError) return error.message;
    throw error;
  }
}
