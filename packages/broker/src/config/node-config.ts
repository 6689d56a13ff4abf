/**
 * All settings of a running node, merged from its file and from what the cluster stores for this broker,
 * all brokers, topics and groups. `get` is a map lookup; code that needs a value very often can store it
 * and listen for changes.
 *
 * The cluster's metadata stores changes, and notifies this class.
 * Spec: KIP-226.
 */
import type { LogConfig } from '@odradek/log';
import { targetTopicOf } from '@odradek/wire/delays';
import type { Report } from '@odradek/world';
import type { ValueOf } from '@odradek/world/settings';
import { brokerWarnings, checkBroker } from './broker-checks.ts';
import type { BrokerConfigName, brokerConfigs } from './broker-configs/all.ts';
import { BrokerValues } from './broker-values.ts';
import { unknownClasses } from './classes.ts';
import { ConfigError } from './config-error.ts';
import { type DynamicLevel, effective, overlay, withoutRemovedDirectories } from './dynamic.ts';
import { clampGroupIntervals } from './group-checks.ts';
import { GroupValues } from './group-values.ts';
import { LogLevels } from './log-levels.ts';
import { misspeltSettings } from './misspelt.ts';
import { resourceType, type StoredConfigs } from './resources.ts';
import { unknownSettings, zooKeeperSettings } from './sources.ts';
import { stagingConfigs } from './staging-topics.ts';
import { inheritedByTopics } from './synonyms.ts';
import { TopicValues } from './topic-values.ts';

/** `changed` contains the names of the node's settings with new values. */
type ConfigListener = (changed: ReadonlySet<string>) => void;
/** Fails with `ConfigError` when the node could not run with these. */
type ConfigCheck = (values: BrokerValues) => void | Promise<void>;
/** `undefined`: the defaults changed, and with them every topic that has none of its own. */
type TopicListener = (topic: string | undefined) => void;

const nothing: ReadonlyMap<string, string> = new Map();

export class NodeConfig {
  /** The settings at the start: file, environment and command line. */
  readonly static: BrokerValues;
  readonly logLevels: LogLevels = new LogLevels();
  readonly #report: Report;
  readonly #listeners = new Set<ConfigListener>();
  readonly #topicListeners = new Set<TopicListener>();
  readonly #checks = new Set<ConfigCheck>();
  readonly #topics = new Map<string, TopicValues>();
  readonly #groups = new Map<string, GroupValues>();
  #stored: StoredConfigs = () => undefined;
  #lastChange: Promise<unknown> = Promise.resolve();
  #values: BrokerValues;
  #dynamicBroker: ReadonlyMap<string, string> = nothing;
  #dynamicDefault: ReadonlyMap<string, string> = nothing;

  /** Throws `ConfigError` if the settings are invalid. */
  constructor(settings: ReadonlyMap<string, string>, report: Report) {
    this.static = new BrokerValues(settings);
    checkBroker(this.static);
    this.#values = this.static;
    this.#report = report;
    for (const warning of brokerWarnings(this.static)) report.warn(warning);
    const ofZooKeeper = zooKeeperSettings(settings);
    if (ofZooKeeper.length > 0) {
      report.warn('ZooKeeper is not used: remove these settings, or their KAFKA_ variables', {
        names: ofZooKeeper.join(','),
      });
    }
    const unknown = unknownSettings(settings).filter((name) => !ofZooKeeper.includes(name));
    if (unknown.length > 0) {
      report.warn('ignoring unknown settings', { names: unknown.join(',') });
    }
    for (const [written, meant] of misspeltSettings(settings)) {
      report.warn('a setting has no effect, and may be misspelled', { written, meant });
    }
  }

  /** The effective values, as one consistent set. */
  get values(): BrokerValues {
    return this.#values;
  }

  get<Name extends BrokerConfigName>(name: Name): ValueOf<(typeof brokerConfigs)[Name]> {
    return this.#values.get(name);
  }

  get nodeId(): number {
    return this.static.nodeId;
  }

  /** The effective settings for this broker only. */
  get dynamicBroker(): ReadonlyMap<string, string> {
    return this.#dynamicBroker;
  }

  /** The effective settings for all brokers. */
  get dynamicDefault(): ReadonlyMap<string, string> {
    return this.#dynamicDefault;
  }

  /** The stored settings of a resource, effective or not. */
  stored(type: number, name: string): ReadonlyMap<string, string> {
    return this.#stored(type, name) ?? nothing;
  }

  /** From now on the settings stored by the cluster apply as well. */
  useStored(stored: StoredConfigs): void {
    this.#stored = stored;
    this.#topics.clear();
    this.#groups.clear();
    this.#readDynamic();
  }

  /** Other stored settings can be ignored, but a class may decide who a client is. Throws `ConfigError`. */
  checkStoredClasses(): void {
    for (const entity of ['', String(this.nodeId)]) {
      const stored = this.stored(resourceType.broker, entity);
      for (const { error } of unknownClasses(this.static, stored)) {
        const advice = 'The cluster stores this setting: delete it with kafka-configs.sh.';
        throw new ConfigError(`${error.message} ${advice}`);
      }
    }
  }

  /** A new cluster stores this setting by itself (KIP-966), so nobody expects that it overrides the file. */
  warnIfMinInSyncIsStored(): void {
    const name = 'min.insync.replicas';
    const [own, stored] = [this.static.get(name), this.get(name)];
    if (!this.static.isSet(name) || own === stored) return;
    this.#report.warn(`${name} of this node has no effect, because the cluster stores another`, {
      own,
      stored,
      advice: `run odradek configs alter broker --set ${name}=${own}`,
    });
  }

  /** Call it after the cluster has stored new settings for a resource. */
  resourceChanged(type: number, name: string): void {
    if (type === resourceType.topic) {
      this.#topics.delete(name);
      for (const listener of this.#topicListeners) listener(name);
    } else if (type === resourceType.group) {
      this.#groups.delete(name);
    } else if (type === resourceType.broker && (name === '' || name === String(this.nodeId))) {
      this.#readDynamic();
    }
  }

  /** Runs changes one after the other, so that each sees the result of the previous one. */
  inTurn<Result>(change: () => Promise<Result>): Promise<Result> {
    const result = this.#lastChange.then(change);
    this.#lastChange = result.catch(() => undefined);
    return result;
  }

  onChange(listener: ConfigListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Adds a check that runs before a change of this node's settings is stored. */
  addCheck(check: ConfigCheck): void {
    this.#checks.add(check);
  }

  /** Rejects with `ConfigError`. */
  async check(values: BrokerValues): Promise<void> {
    for (const check of this.#checks) await check(values);
  }

  onTopicChange(listener: TopicListener): () => void {
    this.#topicListeners.add(listener);
    return () => this.#topicListeners.delete(listener);
  }

  topic(name: string): TopicValues {
    // Most topics have no settings of their own, and share one object.
    const isStaging = targetTopicOf(name) !== undefined;
    const key = isStaging || this.#stored(resourceType.topic, name) !== undefined ? name : '';
    let values = this.#topics.get(key);
    if (values === undefined) {
      values = this.#readable(
        resourceType.topic,
        key,
        (own) =>
          new TopicValues(this.#values, isStaging ? new Map([...own, ...stagingConfigs]) : own),
      );
      this.#topics.set(key, values);
    }
    return values;
  }

  /** Returns the same object until a setting changes. */
  logConfig(topic: string): LogConfig {
    return this.topic(topic).logConfig;
  }

  group(id: string): GroupValues {
    // There may be millions of groups, and most have no settings of their own: those share one object.
    const key = this.#stored(resourceType.group, id) === undefined ? '' : id;
    let values = this.#groups.get(key);
    if (values === undefined) {
      values = this.#readable(resourceType.group, key, (own) => new GroupValues(this.#values, own));
      this.#groups.set(key, values);
    }
    return values;
  }

  /** Ignores stored settings that this version cannot read, but uses the others of the resource. */
  #readable<Values>(
    type: number,
    name: string,
    read: (own: ReadonlyMap<string, string>) => Values,
  ): Values {
    const readable = new Map<string, string>();
    for (const [setting, text] of this.stored(type, name)) {
      try {
        read(new Map([[setting, text]]));
        readable.set(setting, text);
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        this.#report.error('stored setting ignored', { resource: name, reason: error.message });
      }
    }
    return read(readable);
  }

  #readDynamic(): void {
    this.#dynamicDefault = this.#effective('', 'default');
    this.#dynamicBroker = this.#effective(String(this.nodeId), 'broker');
    const previous = this.#values;
    const texts = overlay(this.static.texts, this.#dynamicDefault, this.#dynamicBroker);
    try {
      const values = new BrokerValues(clampGroupIntervals(texts));
      checkBroker(values);
      this.#values = values;
    } catch (error) {
      // Settings that were valid when stored may contradict a changed file.
      if (!(error instanceof ConfigError)) throw error;
      this.#report.error('dynamic settings could not be applied', { reason: error.message });
      return;
    }
    this.#announce(changedNames(previous.texts, this.#values.texts));
  }

  #effective(name: string, level: DynamicLevel): ReadonlyMap<string, string> {
    const { texts, dropped } = effective(this.stored(resourceType.broker, name), level);
    for (const { name: setting, reason } of dropped) {
      this.#report.error('dynamic setting ignored', { name: setting, reason });
    }
    return withoutRemovedDirectories(texts, this.static.logDirectories);
  }

  #announce(changed: ReadonlySet<string>): void {
    if (changed.size === 0) return;
    const reachesTopics = !changed.isDisjointFrom(inheritedByTopics);
    if (reachesTopics) this.#topics.clear();
    this.#groups.clear();
    for (const listener of this.#listeners) listener(changed);
    if (!reachesTopics) return;
    for (const listener of this.#topicListeners) listener(undefined);
  }
}

function changedNames(
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): Set<string> {
  const changed = new Set<string>();
  for (const [name, text] of after) if (before.get(name) !== text) changed.add(name);
  for (const name of before.keys()) if (!after.has(name)) changed.add(name);
  return changed;
}
