/** The script of a Kerberos process. It ends when its parent does. */
import { KerberosError } from '../../kerberos.ts';
import { Contexts } from './contexts.ts';
import { loadLibrary } from './library.ts';
import { type Call, type Reply, SERVE } from './messages.ts';

let contexts: Contexts | undefined;

function replyTo({ name, args }: Call): Reply {
  try {
    contexts ??= new Contexts(loadLibrary());
    return { type: 'result', value: Reflect.apply(contexts[name], contexts, args) };
  } catch (error) {
    const problem = error instanceof KerberosError ? error.problem : 'library';
    const message = error instanceof Error ? error.message : String(error);
    return { type: 'failure', problem, message };
  }
}

if (process.argv[2] === SERVE) {
  process.on('message', (call: Call) => process.send?.(replyTo(call)));
  // Ctrl-C and systemd signal the whole group, and a node that stops may still have to log in.
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => undefined);
}
