/** Kerberos with the system's library. Loaded with the first login. */
import { randomUUID } from 'node:crypto';
import type { Kerberos, KerberosContext, KerberosLogin } from '../../kerberos.ts';
import { LibraryProcess } from './library-process.ts';

/** Servers have a process of their own, so that they accept logins while a client waits for the KDC. */
const lateness = {
  client:
    'The KDC does not answer in time. Check that it runs, and that krb5.conf has its address.',
  server: 'The Kerberos library does not answer in time.',
} as const;

const processes = new Map<string, LibraryProcess>();

export const systemKerberos: Kerberos = {
  async initiate(login, service) {
    const [library, id] = [processFor('client', login), randomUUID()];
    await library.call('initiate', id, login, service);
    return contextIn(library, id);
  },
  async accept(login) {
    const [library, id] = [processFor('server', login), randomUUID()];
    await library.call('accept', id, login);
    return contextIn(library, id);
  },
};

/** The library reads the path of its configuration from the environment of its process. */
function processFor(side: keyof typeof lateness, { configFile }: KerberosLogin): LibraryProcess {
  const key = `${side} ${configFile ?? ''}`;
  const library = processes.get(key) ?? new LibraryProcess(configFile, lateness[side]);
  processes.set(key, library);
  return library;
}

function contextIn(library: LibraryProcess, id: string): KerberosContext {
  return {
    step: (token) => library.call('step', id, token),
    wrap: (message) => library.call('wrap', id, message),
    unwrap: (token) => library.call('unwrap', id, token),
    dropTicket: () => library.call('dropTicket', id),
    // If this fails, the context has ended with its process or expires there.
    close: () => void library.call('close', id).catch(() => undefined),
  };
}
