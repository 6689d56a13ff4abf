/**
 * Registers this node's controller with its endpoints and features, as soon as the cluster's metadata
 * version supports it, and again with each controller that does not know it yet.
 *
 * The quorum handles its vote. Spec: KIP-919.
 */
import { metadataVersion, since } from '@odradek/machines/cluster';
import type { Timer, World } from '@odradek/world';
import type { Metadata } from './metadata.ts';
import { endPointsOf } from './registration.ts';

interface ControllerMembershipParts {
  readonly metadata: Pick<
    Metadata,
    'state' | 'submit' | 'node' | 'controllerId' | 'isActiveController'
  >;
  readonly endPoints: Parameters<typeof endPointsOf>[0];
}

const RETRY_MS = 500;

export class ControllerMembership {
  readonly #world: World;
  readonly #parts: ControllerMembershipParts;
  readonly #incarnationId: string;
  #isAsking = false;
  #isStopped = false;
  #retry: Timer | undefined;

  constructor(world: World, parts: ControllerMembershipParts) {
    this.#world = world;
    this.#parts = parts;
    this.#incarnationId = world.random.uuid();
  }

  /** Call it when the active controller has changed. */
  check(): void {
    const { metadata, endPoints } = this.#parts;
    if (!this.#isWanted()) return;
    this.#isAsking = true;
    const registered = metadata.submit({
      type: 'registerController',
      controllerId: metadata.node.nodeId,
      incarnationId: this.#incarnationId,
      zkMigrationReady: false,
      endPoints: endPointsOf(endPoints),
      features: metadata.node.features,
    });
    registered.then(
      () => this.#answered(undefined),
      (error: unknown) => this.#answered(error),
    );
  }

  /** Call it when the metadata has changed; it acts at the end of the turn. */
  checkSoon(): void {
    if (this.#isWanted()) this.#world.clock.atEndOfTurn(() => this.check());
  }

  stop(): void {
    this.#isStopped = true;
    this.#retry?.cancel();
  }

  #isWanted(): boolean {
    const { node, controllerId, isActiveController, state } = this.#parts.metadata;
    if (this.#isAsking || this.#isStopped || this.#retry !== undefined) return false;
    // It is called again when the controller becomes active.
    if (controllerId < 0 || (controllerId === node.nodeId && !isActiveController)) return false;
    if (metadataVersion(state) < since.controllerRegistration) return false;
    return state.controllers.get(node.nodeId)?.incarnationId !== this.#incarnationId;
  }

  /** After success the registration appears in the metadata soon; otherwise it is repeated. */
  #answered(error: unknown): void {
    this.#isAsking = false;
    if (this.#isStopped) return;
    if (error !== undefined) {
      const reason = String(error);
      this.#world.report.debug('this controller could not be registered', { reason });
    }
    this.#retry = this.#world.clock.after(RETRY_MS, () => {
      this.#retry = undefined;
      this.check();
    });
  }
}
