/** The calls of GSS-API with JavaScript's types. Each throws `KerberosError`. Spec: RFC 2744. */
import type { KerberosLogin } from '../../kerberos.ts';
import { CallMemory, type Library, NULL } from './library.ts';
import { type Attempt, failureOf } from './problems.ts';

/** A pointer to something in the library's memory, which must be released. */
type Handle = bigint;

/** Object identifiers: RFC 1964 §1 and §2.1.1, and RFC 2743 §4.1. */
const KERBEROS = Buffer.from('2a864886f712010202', 'hex');
const nameTypes = {
  principal: Buffer.from('2a864886f71201020201', 'hex'),
  service: Buffer.from('2a864886f71201020104', 'hex'),
} as const;
const usages = { initiate: 1, accept: 2 } as const;
const statusTypes = { general: 1, ofMechanism: 2 } as const;
const ERROR_BITS = 0xffff_0000;
const CONTINUE_NEEDED = 1;
/** Mutual authentication, sequence numbers and integrity. */
const WANTED_FLAGS = 2 | 8 | 32;
const LONGEST_LIFE = 0xffff_ffff;

/** The library creates the handle in the first step. */
export interface GssContext {
  handle: Handle;
  readonly credential: Handle;
}

export class Gss {
  readonly #library: Library;
  readonly #c: Library['functions'];

  constructor(library: Library) {
    this.#library = library;
    this.#c = library.functions;
  }

  /** A client with a keytab gets a ticket now, unless it has one with more than half of its life left. */
  acquire(
    usage: keyof typeof usages,
    login: KerberosLogin,
    attempt: Attempt,
  ): { credential: Handle; lifeMs: number } {
    using memory = new CallMemory(this.#library);
    using name = this.#name(login.principal, 'principal', attempt);
    const entries = storeOf(usage, login);
    const texts = entries.flat().map((text) => memory.copy(text));
    const store = memory.structure(entries.length, memory.structure(...texts));
    const mechanisms = memory.structure(1, memory.counted(KERBEROS));
    const [credential, seconds] = [memory.result(), memory.result()];
    const wanted = [name.handle, LONGEST_LIFE, mechanisms, usages[usage], store] as const;
    this.#call(attempt, (minor) =>
      this.#c.gss_acquire_cred_from(minor, ...wanted, credential, NULL, seconds),
    );
    return { credential: memory.read(credential), lifeMs: Number(memory.read(seconds)) * 1000 };
  }

  /** `service` is such as `kafka@host`. */
  initiate(
    context: GssContext,
    service: string,
    input: Uint8Array,
    attempt: Attempt,
  ): { token: Buffer; isComplete: boolean } {
    using memory = new CallMemory(this.#library);
    using target = this.#name(service, 'service', attempt);
    const [handle, output] = [memory.structure(context.handle), memory.structure(0, 0)];
    const wanted = [target.handle, memory.counted(KERBEROS), WANTED_FLAGS, 0, NULL] as const;
    const tokens = [memory.counted(input), NULL, output, NULL, NULL] as const;
    try {
      const status = this.#call(attempt, (minor) =>
        this.#c.gss_init_sec_context(minor, context.credential, handle, ...wanted, ...tokens),
      );
      return { token: this.#take(output), isComplete: (status & CONTINUE_NEEDED) === 0 };
    } finally {
      context.handle = memory.read(handle);
      this.#take(output);
    }
  }

  /** `client` is set when the context is complete. */
  accept(
    context: GssContext,
    input: Uint8Array,
    attempt: Attempt,
  ): { token: Buffer; client: string | undefined } {
    using memory = new CallMemory(this.#library);
    const [handle, output] = [memory.structure(context.handle), memory.structure(0, 0)];
    const source = memory.result();
    const given = [handle, context.credential, memory.counted(input), NULL] as const;
    try {
      const status = this.#call(attempt, (minor) =>
        this.#c.gss_accept_sec_context(minor, ...given, source, NULL, output, NULL, NULL, NULL),
      );
      const isComplete = (status & CONTINUE_NEEDED) === 0;
      const client = isComplete ? this.#textOf(memory.read(source), attempt) : undefined;
      return { token: this.#take(output), client };
    } finally {
      context.handle = memory.read(handle);
      this.#take(output);
      this.#c.gss_release_name(memory.result(), source);
    }
  }

  wrap({ handle }: GssContext, message: Uint8Array, attempt: Attempt): Buffer {
    using memory = new CallMemory(this.#library);
    const [input, output] = [memory.counted(message), memory.structure(0, 0)];
    this.#call(attempt, (minor) => this.#c.gss_wrap(minor, handle, 0, 0, input, NULL, output));
    return this.#take(output);
  }

  unwrap({ handle }: GssContext, token: Uint8Array, attempt: Attempt): Buffer {
    using memory = new CallMemory(this.#library);
    const [input, output] = [memory.counted(token), memory.structure(0, 0)];
    this.#call(attempt, (minor) => this.#c.gss_unwrap(minor, handle, input, output, NULL, NULL));
    return this.#take(output);
  }

  release({ handle, credential }: GssContext): void {
    using memory = new CallMemory(this.#library);
    const minor = memory.result();
    if (handle !== NULL) this.#c.gss_delete_sec_context(minor, memory.structure(handle), NULL);
    this.#c.gss_release_cred(minor, memory.structure(credential));
  }

  /** The library adds it to a name that has no realm, and fails if `krb5.conf` has none. */
  defaultRealm(): string | undefined {
    const attempt = { what: 'cannot find the default realm', otherwise: 'realm' } as const;
    using memory = new CallMemory(this.#library);
    const [minor, full] = [memory.result(), memory.result()];
    using name = this.#name('anybody', 'principal', attempt);
    if (this.#c.gss_canonicalize_name(minor, name.handle, memory.counted(KERBEROS), full) !== 0)
      return undefined;
    const text = this.#textOf(memory.read(full), attempt);
    this.#c.gss_release_name(minor, full);
    return text.split('@')[1];
  }

  #name(
    text: string | undefined,
    type: keyof typeof nameTypes,
    attempt: Attempt,
  ): Disposable & { readonly handle: Handle } {
    const memory = new CallMemory(this.#library);
    const name = memory.result();
    if (text !== undefined) {
      const given = [memory.counted(text), memory.counted(nameTypes[type])] as const;
      this.#call(attempt, (minor) => this.#c.gss_import_name(minor, ...given, name));
    }
    return {
      handle: memory.read(name),
      [Symbol.dispose]: () => void this.#c.gss_release_name(memory.result(), name),
    };
  }

  #textOf(name: Handle, attempt: Attempt): string {
    using memory = new CallMemory(this.#library);
    const output = memory.structure(0, 0);
    this.#call(attempt, (minor) => this.#c.gss_display_name(minor, name, output, NULL));
    return this.#take(output).toString();
  }

  /** Copies a buffer that the library has filled, and releases it. A released one is empty. */
  #take(buffer: bigint): Buffer {
    using memory = new CallMemory(this.#library);
    const [length, pointer] = [Number(memory.read(buffer)), memory.read(buffer, 1)];
    const bytes =
      length === 0 ? Buffer.alloc(0) : this.#library.ffi.toBuffer(pointer, length, true);
    this.#c.gss_release_buffer(memory.result(), buffer);
    return bytes;
  }

  #call(attempt: Attempt, call: (minor: bigint) => number): number {
    using memory = new CallMemory(this.#library);
    const result = memory.result();
    const major = call(result);
    if ((major & ERROR_BITS) === 0) return major;
    const minor = Number(memory.read(result));
    const detail = minor === 0 ? '' : this.#statusText(minor, 'ofMechanism');
    // A failure without details can have a nonzero minor status whose text is "Success".
    const hasDetail = detail !== '' && detail !== 'Success';
    const text = hasDetail ? detail : this.#statusText(major >>> 0, 'general');
    throw failureOf(attempt, minor | 0, text);
  }

  #statusText(status: number, type: keyof typeof statusTypes): string {
    using memory = new CallMemory(this.#library);
    const [minor, more, output] = [memory.result(), memory.result(), memory.structure(0, 0)];
    this.#c.gss_display_status(minor, status, statusTypes[type], NULL, more, output);
    return this.#take(output).toString();
  }
}

/** Where the library finds keys and tickets. */
function storeOf(
  usage: keyof typeof usages,
  { keytab, ticketCache }: KerberosLogin,
): (readonly [key: string, value: string])[] {
  const store: (readonly [string, string])[] = [];
  if (keytab !== undefined)
    store.push([usage === 'accept' ? 'keytab' : 'client_keytab', `FILE:${keytab}`]);
  if (usage === 'initiate' && ticketCache !== undefined) store.push(['ccache', ticketCache]);
  return store;
}
