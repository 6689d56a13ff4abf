/** Reads a Kerberos login from the options of Java's `Krb5LoginModule` and Kafka's `sasl.kerberos.*`. */
import type { KerberosLogin } from '@odradek/world';
import { pathOfUrl } from '@odradek/world/text';
import { PropertyError } from '../errors/errors.ts';
import type { SaslSettings } from '../security/options.ts';
import type { JaasEntry } from './jaas.ts';

type Setting = (name: string) => string | undefined;

export const KRB5_CONF = 'java.security.krb5.conf';
const SERVICE_NAME = 'sasl.kerberos.service.name';

export function isKerberosLogin(login: JaasEntry | undefined): login is JaasEntry {
  return login?.module.endsWith('Krb5LoginModule') === true;
}

/** With both a keytab and a ticket cache, the keytab is used. Throws `PropertyError`. */
export function kerberosLogin({ options }: JaasEntry, setting: Setting): KerberosLogin {
  const isTrue = (name: string): boolean => options.get(name)?.toLowerCase() === 'true';
  const named = options.get('principal');
  const login = { principal: named === '*' ? undefined : named, configFile: setting(KRB5_CONF) };
  const keytab = options.get('keyTab');
  if (isTrue('useKeyTab') && keytab !== undefined) return { ...login, keytab: pathOfUrl(keytab) };
  if (!isTrue('useTicketCache')) {
    throw new PropertyError(
      'Krb5LoginModule needs useKeyTab=true with keyTab="FILE", or useTicketCache=true',
    );
  }
  const renewal = {
    windowFactor: numberOf(setting, 'sasl.kerberos.ticket.renew.window.factor'),
    jitter: numberOf(setting, 'sasl.kerberos.ticket.renew.jitter'),
    intervalMsMin: numberOf(setting, 'sasl.kerberos.min.time.before.relogin'),
  };
  return { ...login, ticketCache: options.get('ticketCache'), renewal };
}

/** For connections to brokers. Throws `PropertyError`. */
export function gssapiSettings(login: JaasEntry, setting: Setting): SaslSettings {
  const [inLogin, inSettings] = [login.options.get('serviceName'), setting(SERVICE_NAME)];
  const serviceName = inLogin ?? inSettings;
  if (serviceName === undefined) {
    throw new PropertyError(
      `GSSAPI needs ${SERVICE_NAME}: the first part of the brokers' principals, usually kafka`,
    );
  }
  if (inSettings !== undefined && inSettings !== serviceName) {
    throw new PropertyError(
      `${SERVICE_NAME} is ${inSettings}, but the serviceName of the login is ${serviceName}`,
    );
  }
  return { mechanism: 'GSSAPI', serviceName, ...kerberosLogin(login, setting) };
}

function numberOf(setting: Setting, name: string): number | undefined {
  const text = setting(name);
  if (text === undefined) return undefined;
  if (text.trim() !== '' && Number(text) >= 0) return Number(text);
  throw new PropertyError(`${name}=${text}: must be a number of at least 0`);
}
