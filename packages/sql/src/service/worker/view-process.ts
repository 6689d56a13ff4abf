/** The child process in which the views of an SQL service run. It never loads DuckDB. */
import { setFlagsFromString } from 'node:v8';
import type { SaslSettings } from '@odradek/client';
import { serveParent } from '@odradek/rest/child-service';
import { KafkaStreams } from '@odradek/streams';
import { renewKeys, type TlsOptions } from '@odradek/world';
import { alignTimers } from '@odradek/world/node';
import { type PlainSasl, settingsOf } from '../../model/access.ts';
import { nodePlatform } from '../../model/platform.ts';
import type { LookUpAnswer, LookUpQuestion } from '../../model/session.ts';
import type { WorkerPlatform } from '../../views/runtime/running-view.ts';
import type { SqlOptions } from '../options.ts';
import { SiteWorker } from './site-worker.ts';

type RenewedLogin = 'OAUTHBEARER' | 'AWS_MSK_IAM';

export interface WorkerMessages {
  /** A login that has a function cannot be copied, so the service is asked for its results. */
  readonly start: {
    options: SqlOptions;
    renewedLogin: RenewedLogin | undefined;
    directory: string;
  };
  readonly update:
    | { type: 'keys'; own: TlsOptions | undefined; ofRegistry: TlsOptions | undefined }
    | { type: 'look up'; id: number; question: LookUpQuestion };
  readonly event: { id: number; answers: readonly LookUpAnswer[] };
  readonly answer: PlainSasl | undefined;
}

// Otherwise each 64 MB of fetched and produced buffers set off a full collection.
setFlagsFromString('--external-memory-accounted-in-global-limit');
// Each view has timers of its own.
alignTimers(400);

serveParent<WorkerMessages>(({ options, renewedLogin, directory }, service) => {
  const sasl = renewedLogin ? askingLogin(renewedLogin, service.ask) : options.client.sasl;
  const client = { ...options.client, sasl };
  const platform: WorkerPlatform = {
    ...nodePlatform(),
    openStreams: (topology, given) => new KafkaStreams(topology, given),
  };
  const worker = new SiteWorker(platform, { ...options, client }, directory, service.report);
  return {
    accept: (socket) => void socket.destroy(),
    update(update) {
      if (update.type === 'look up')
        return void worker
          .lookUp(update.question)
          .then((answers) => service.tell({ id: update.id, answers }));
      renewKeys(client.tls, update.own);
      renewKeys(options.registry?.tls, update.ofRegistry);
    },
    stop: () => worker.stop(),
  };
});

function askingLogin(
  mechanism: RenewedLogin,
  ask: () => Promise<PlainSasl | undefined>,
): SaslSettings {
  const current = async <Wanted extends RenewedLogin>(wanted: Wanted) => {
    const plain = await ask();
    if (plain?.mechanism !== wanted) throw new Error(`the service no longer uses ${wanted}`);
    return settingsOf(plain) as Extract<SaslSettings, { mechanism: Wanted }>;
  };
  return mechanism === 'OAUTHBEARER'
    ? { mechanism, token: async () => (await current(mechanism)).token() }
    : { mechanism, message: async (host) => (await current(mechanism)).message(host) };
}
