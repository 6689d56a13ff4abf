/**
 * A node in memory for tests of group APIs. Requests and responses are encoded and decoded in a given
 * version, as over a connection.
 */
import {
  type Decoded,
  decode,
  type Encodable,
  encode,
  type MessageDefinition,
} from '@odradek/wire';
import { CoordinatorNode } from '../../../coordination/testing/coordinator-node.ts';
import { Later } from '../../../hosting/later.ts';
import type { RequestContext } from '../../../requests/request-context.ts';
import type { BrokerParts } from '../../broker-parts.ts';
import type { ApiHandler } from '../../handler.ts';

/** A response that may not have arrived yet. */
interface Noted<Response> {
  answer: Response | undefined;
}

export class ApiNode {
  readonly node: CoordinatorNode;
  readonly #broker: BrokerParts;

  constructor(settings: Readonly<Record<string, string>> = {}) {
    this.node = new CoordinatorNode(settings);
    const { world, config, metadata, groups, transactions, state } = this.node;
    state.brokers.set(1, {
      id: 1,
      epoch: 0,
      incarnationId: '',
      endPoints: [{ name: 'PLAINTEXT', host: 'here', port: 9092, securityProtocol: 0 }],
      features: [],
      rack: null,
      fenced: false,
      inControlledShutdown: false,
      isMigratingZkBroker: false,
      logDirs: [],
      cordonedLogDirs: null,
    });
    // These APIs use only these parts of a broker.
    const broker = {
      world,
      config,
      metadata,
      groups,
      health: { standing: 'member' },
      site: { site: { term: 0 } },
      ...transactions,
    };
    this.#broker = broker as unknown as BrokerParts;
  }

  /** Sends a request, and stores the response when it arrives. */
  ask<Request extends MessageDefinition, Response extends MessageDefinition>(
    handler: ApiHandler,
    definitions: { readonly request: Request; readonly response: Response },
    version: number,
    request: Encodable<Request>,
  ): Noted<Decoded<Response>> {
    const noted: Noted<Decoded<Response>> = { answer: undefined };
    const note = (answer: object | undefined): void => {
      const bytes = encode(definitions.response, version, answer as Encodable<Response>);
      noted.answer = decode(definitions.response, version, bytes);
    };
    const received = decode(
      definitions.request,
      version,
      encode(definitions.request, version, request),
    );
    const result = handler.handle(
      received as never,
      contextOf(handler.api.key, version),
      this.#broker,
    );
    if (result instanceof Later) result.whenSettled(note);
    else if (result instanceof Promise) void result.then(note);
    else note(result);
    return noted;
  }

  /** Sends a request and ends the turn, which also writes the log. */
  answer<Request extends MessageDefinition, Response extends MessageDefinition>(
    handler: ApiHandler,
    definitions: { readonly request: Request; readonly response: Response },
    version: number,
    request: Encodable<Request>,
  ): Decoded<Response> {
    const noted = this.ask(handler, definitions, version, request);
    this.node.clock.endTurn();
    if (noted.answer === undefined) throw new Error('no answer yet');
    return noted.answer;
  }
}

function contextOf(apiKey: number, apiVersion: number): RequestContext {
  return {
    apiKey,
    apiVersion,
    correlationId: 1,
    clientId: 'client',
    clientAddress: '127.0.0.1',
    listenerName: 'PLAINTEXT',
    principal: 'User:ANONYMOUS',
    connection: {
      id: '1',
      clientPort: 1,
      clientSoftwareName: '',
      clientSoftwareVersion: '',
      closed: false,
    },
    throttleMs: 0,
    workMs: () => 0,
    refuse: (reason) => {
      throw new Error(reason);
    },
    whenSent: undefined,
    whenClosed: undefined,
  };
}
