/**
 * Finds settings of a node that are probably misspelt: names similar to known ones, and prefixes of
 * listeners that do not exist. Without a warning, nobody would notice that they have no effect.
 */

import { splitList } from '@odradek/world/settings';
import { nearestName } from '@odradek/world/text';
import { brokerConfigs, dynamicQuotasConfigs } from './broker-configs/all.ts';
import { unknownSettings } from './sources.ts';
import { topicToBroker } from './synonyms.ts';

const known: readonly string[] = [
  ...Object.keys(brokerConfigs),
  ...Object.keys(dynamicQuotasConfigs),
  'super.users',
  'allow.everyone.if.no.acl.found',
];
const ofTopics: Readonly<Record<string, string | undefined>> = topicToBroker;
const ofListener = /^listener\.name\.([^.]*)\.(.*)$/;

/** The misspelt names with the probable ones. */
export function misspeltSettings(settings: ReadonlyMap<string, string>): Map<string, string> {
  const found = new Map<string, string>();
  for (const name of unknownSettings(settings).filter((each) => !ofListener.test(each))) {
    // A topic setting has another name if it is set for all topics.
    const meant = Object.hasOwn(ofTopics, name) ? ofTopics[name] : nearestName(name, known);
    if (meant !== undefined && meant !== name) found.set(name, meant);
  }
  const listeners = listenerNames(settings);
  for (const name of settings.keys()) {
    const [, listener, setting] = ofListener.exec(name) ?? [];
    if (listener === undefined || setting === undefined) continue;
    const meantListener = listeners.has(listener) ? listener : nearestName(listener, listeners);
    const meant = `listener.name.${meantListener ?? listener}.${meantSetting(setting) ?? setting}`;
    if (meant !== name) found.set(name, meant);
  }
  return found;
}

/** A setting of a listener, perhaps with the name of a mechanism. */
function meantSetting(name: string): string | undefined {
  const ofMechanism = name.slice(name.indexOf('.') + 1);
  if (known.includes(name) || known.includes(ofMechanism)) return name;
  const whole = nearestName(name, known);
  if (whole !== undefined) return whole;
  const meant = nearestName(ofMechanism, known);
  return meant && name.slice(0, name.length - ofMechanism.length) + meant;
}

/** The listener names as they appear in the names of settings. */
function listenerNames(settings: ReadonlyMap<string, string>): ReadonlySet<string> {
  const lists = ['listeners', 'listener.security.protocol.map', 'controller.listener.names'];
  const names = lists
    .flatMap((name) => splitList(settings.get(name) ?? ''))
    .map((entry) => entry.replace(/:.*$/s, '').toLowerCase());
  return new Set(names);
}
