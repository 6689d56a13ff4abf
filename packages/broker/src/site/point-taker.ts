/** Takes a recovery point of this site for its standby, and adds the site's definitions. */
import {
  definedTopicsOf,
  definitionsOf,
  isOwnTopicOfSite,
  metadataVersion,
  NO_LEADER,
} from '@odradek/machines/cluster';
import { errorCode, errorName } from '@odradek/wire/errors';
import { crc32c } from '@odradek/wire/records';
import { type MarkedPoint, markSitePoint, type TakenPoint } from '@odradek/wire/sites';
import type { World } from '@odradek/world';
import { TRANSACTIONS_TOPIC } from '../coordination/internal-topic-shapes.ts';
import { encodeEntry } from '../metadata/entry-codec.ts';
import type { BrokerPeers } from '../peers/peers.ts';
import { HOLD_MS_MAX, type MarkerParts, PointMarker } from './point-marker.ts';
import { pointStep } from './point-steps.ts';

type Point = Pick<TakenPoint, 'problem' | 'isFinal' | 'topics'>;
type Defined = Pick<TakenPoint, 'metadataOffset' | 'checksum' | 'definitions'>;
type TakerParts = MarkerParts & { readonly peers: BrokerPeers };

export class PointTaker {
  readonly marker: PointMarker;
  readonly #world: World;
  readonly #parts: TakerParts;
  #defined: Defined | undefined;

  constructor(world: World, parts: TakerParts) {
    this.#world = world;
    this.#parts = parts;
    this.marker = new PointMarker(world, parts);
  }

  /** The definitions are at least as new as the point. */
  async take(knownChecksum: number): Promise<Point & Defined> {
    const point = await this.#point();
    const defined = this.#definitions();
    return {
      ...point,
      ...defined,
      ...(defined.checksum === knownChecksum && { definitions: null }),
    };
  }

  async #point(): Promise<Point> {
    const partitions = this.#topics().flatMap((topic) => topic.partitions);
    const leaders = [...new Set(partitions.map(({ leader }) => leader))];
    if (leaders.includes(NO_LEADER)) {
      const offline = this.#topics().find((topic) =>
        topic.partitions.some(({ leader }) => leader === NO_LEADER),
      );
      return failed(`a partition of ${offline?.name} has no leader`);
    }
    const pointId = this.#world.random.uuid();
    const everywhere = (step: number) =>
      Promise.all(leaders.map((id) => this.#ask(id, pointId, step)));
    let answers: (MarkedPoint | string)[] = [];
    for (const step of Object.values(pointStep)) {
      answers = await everywhere(step);
      const problem = answers.find((answer) => typeof answer === 'string');
      if (problem === undefined) continue;
      void everywhere(pointStep.release);
      return failed(problem);
    }
    return this.#joined(answers.filter((answer) => typeof answer !== 'string'));
  }

  /** The point counts only if every partition was read by the leader that the latest of all brokers knows. */
  #joined(answers: readonly MarkedPoint[]): Point {
    if (answers.some(({ metadataOffset }) => metadataOffset > this.#parts.metadata.appliedOffset))
      return failed('the metadata of the broker that takes the point is behind');
    const readings = new Map(
      answers.flatMap(({ partitions }) =>
        partitions.map(
          (each) => [`${each.topicId} ${each.partition} ${each.leaderEpoch}`, each] as const,
        ),
      ),
    );
    const topics: Point['topics'][number][] = [];
    for (const { name, id: topicId, partitions } of this.#topics()) {
      const read = partitions.flatMap(
        ({ leaderEpoch }, partition) =>
          readings.get(`${topicId} ${partition} ${leaderEpoch}`) ?? [],
      );
      if (read.length < partitions.length)
        return failed(`a partition of ${name} has no settled leader`);
      if (name !== TRANSACTIONS_TOPIC) topics.push({ topicId, partitions: read });
    }
    const isFinal =
      this.#parts.standing.site.role === 'closed' && answers.every((each) => each.isFinal);
    return { problem: null, isFinal, topics };
  }

  /** With that of the transactions: each of its coordinators must have held back its commits. */
  #topics() {
    const { topics } = this.#parts.metadata.state;
    return [...topics.values()].filter(
      ({ name }) => name === TRANSACTIONS_TOPIC || !isOwnTopicOfSite(name),
    );
  }

  /** Resolves with a problem if the broker has not done the step. */
  async #ask(brokerId: number, pointId: string, step: number): Promise<MarkedPoint | string> {
    const { metadata, peers } = this.#parts;
    const { promise, resolve } = Promise.withResolvers<MarkedPoint | Error>();
    if (brokerId === metadata.nodeId) resolve(await this.marker.mark(pointId, step));
    else
      peers
        .broker(brokerId, 'point')
        .request(
          markSitePoint,
          { pointId, step },
          { timeoutMs: HOLD_MS_MAX },
          { receive: resolve, fail: resolve },
        );
    const answer = await promise;
    if (answer instanceof Error) return `broker ${brokerId}: ${answer.message}`;
    if (answer.errorCode === errorCode.NONE) return answer;
    return `broker ${brokerId}: ${answer.errorMessage ?? errorName(answer.errorCode)}`;
  }

  #definitions(): Defined {
    const { state, appliedOffset: metadataOffset } = this.#parts.metadata;
    if (this.#defined?.metadataOffset === metadataOffset) return this.#defined;
    const topics = definedTopicsOf(state);
    const records = definitionsOf(state).map((entry) => encodeEntry(entry, metadataVersion(state)));
    const all = Buffer.concat([Buffer.from(JSON.stringify(topics)), ...records]);
    this.#defined = { metadataOffset, checksum: crc32c(all), definitions: { topics, records } };
    return this.#defined;
  }
}

function failed(problem: string): Point {
  return { problem, isFinal: false, topics: [] };
}
