/** What every worker of the command has. */
import { clientSecurity } from '@odradek/broker/client-security';
import { connectors } from '@odradek/connectors';

export const workerOptions = { plugins: connectors, security: clientSecurity } as const;
