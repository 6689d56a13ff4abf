/** From the first byte to a login. Spec: PostgreSQL's manual, "Start-up" and "SSL Session Encryption". */
import type { Login } from '@odradek/rest';
import type { ServerTls } from '@odradek/world';
import { isLoopbackHost } from '@odradek/world/text';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { Reader, violation } from './bytes.ts';
import type { Channel } from './channel.ts';
import { type SettingValues, withSetting } from './settings.ts';

type Opening =
  | { readonly type: 'cancel'; readonly processId: number; readonly secret: number }
  | {
      readonly type: 'start';
      readonly user: string;
      readonly database: string | undefined;
      readonly settings: SettingValues;
      readonly isEncrypted: boolean;
    };

const CANCEL_REQUEST = 80_877_102;
const SSL_REQUEST = 80_877_103;
const GSSENC_REQUEST = 80_877_104;
const PROTOCOL_3_0 = 3 << 16;
const CLEARTEXT_PASSWORD = 3;
const OPENING_BYTES_MAX = 10_000;
/** A token can be long. */
const PASSWORD_BYTES_MAX = 65_535;

export async function readOpening(
  channel: Channel,
  tls: (() => ServerTls) | undefined,
): Promise<Opening> {
  const possibleRequests = new Set([SSL_REQUEST, GSSENC_REQUEST]);
  let isEncrypted = false;
  for (;;) {
    const reader = new Reader(await channel.readBody(OPENING_BYTES_MAX), 'The start-up message');
    const code = reader.uint32();
    // Most clients send it without TLS, also for a connection that has TLS.
    if (code === CANCEL_REQUEST) {
      return { type: 'cancel', processId: reader.int32(), secret: reader.int32() };
    }
    if (!possibleRequests.delete(code)) {
      if (tls === undefined || isEncrypted) {
        return { type: 'start', isEncrypted, ...readStart(channel, code, reader) };
      }
      throw new SqlError(
        sqlStates.loginNotPossible,
        'This server requires TLS. Connect with sslmode=verify-full.',
      );
    }
    if (code === SSL_REQUEST && tls !== undefined) {
      await channel.secure(tls());
      isEncrypted = true;
    } else channel.declineEncryption();
  }
}

/** Queries log in to Kafka as the user, which takes the password itself. So SCRAM is not offered. */
export async function askForLogin(
  channel: Channel,
  { user, isEncrypted }: Extract<Opening, { type: 'start' }>,
  address: string,
): Promise<Login> {
  if (!isEncrypted && !isLoopbackHost(address)) {
    throw new SqlError(
      sqlStates.loginNotPossible,
      'The password would cross the network unencrypted. Give the SQL service a listener with https, or connect from its own machine.',
    );
  }
  channel.out.begin('R').int32(CLEARTEXT_PASSWORD).end();
  await channel.flush();
  const { type, body } = await channel.readMessage(PASSWORD_BYTES_MAX);
  if (type !== 'p')
    throw violation('The server has asked for a password, and got another message.');
  const password = new Reader(body, 'The password message').string();
  return user === 'token' && /^[\w-]+\.[\w-]+\.[\w-]*$/.test(password)
    ? { type: 'token', token: password }
    : { type: 'password', username: user, password };
}

function readStart(
  channel: Channel,
  version: number,
  reader: Reader,
): { user: string; database: string | undefined; settings: SettingValues } {
  if (version >>> 16 !== 3) {
    throw new SqlError(
      sqlStates.notSupported,
      `The client speaks protocol ${version >>> 16}.${version & 0xffff}, and this server 3.0.`,
    );
  }
  let user = '';
  let database: string | undefined;
  let settings: SettingValues = new Map();
  const extensions: string[] = [];
  for (let name = reader.string(); name !== ''; name = reader.string()) {
    const value = reader.string();
    if (name === 'user') user = value;
    else if (name.startsWith('_pq_.')) extensions.push(name);
    else if (name === 'options') settings = withOptions(settings, value);
    else if (name === 'database') database = value;
    else settings = withSetting(settings, name, value);
  }
  reader.end();
  if (version !== PROTOCOL_3_0 || extensions.length > 0) {
    const out = channel.out.begin('v').int32(PROTOCOL_3_0).int32(extensions.length);
    for (const name of extensions) out.string(name);
    out.end();
  }
  if (user === '') throw new SqlError(sqlStates.loginNotPossible, 'The client has named no user.');
  return { user, database, settings };
}

/** `-c name=value` and `--name=value`. A backslash escapes a space. */
function withOptions(initial: SettingValues, options: string): SettingValues {
  let settings = initial;
  for (const word of options.match(/(?:\\.|[^\s\\])+/gs) ?? []) {
    if (word === '-c') continue;
    const [, name, value] = /^(?:-c|--)?([^=]+)=(.*)$/s.exec(word.replace(/\\(.)/gs, '$1')) ?? [];
    if (name === undefined || value === undefined) {
      throw new SqlError(
        sqlStates.invalidParameter,
        `The option "${word}" is not supported. Write -c name=value.`,
      );
    }
    settings = withSetting(settings, name.replaceAll('-', '_'), value);
  }
  return settings;
}
