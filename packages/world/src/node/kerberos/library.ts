/**
 * MIT's Kerberos library, through `node:ffi`. Its calls block, so only `kerberos-process.ts` loads it.
 *
 * On 64-bit Linux each field of the structures used here takes eight bytes, with its padding.
 * Spec: RFC 2744, and MIT's `gssapi_ext.h` and `krb5.h`.
 */
import type * as Ffi from 'node:ffi';
import { KerberosError } from '../../kerberos.ts';

const FILE = 'libgssapi_krb5.so.2';
const FIELD_BYTES = 8;
export const NULL = 0n;

const p = 'pointer';
const n = 'uint32';
const returnsStatus = <const Types extends readonly (typeof p | typeof n)[]>(...types: Types) =>
  ({ return: 'int32', arguments: types }) as const;
const returnsNothing = <const Types extends readonly (typeof p)[]>(...types: Types) =>
  ({ return: 'void', arguments: types }) as const;

const SIGNATURES = {
  gss_import_name: returnsStatus(p, p, p, p),
  gss_canonicalize_name: returnsStatus(p, p, p, p),
  gss_display_name: returnsStatus(p, p, p, p),
  gss_display_status: returnsStatus(p, n, n, p, p, p),
  gss_acquire_cred_from: returnsStatus(p, p, n, p, n, p, p, p, p),
  gss_init_sec_context: returnsStatus(p, p, p, p, p, n, n, p, p, p, p, p, p),
  gss_accept_sec_context: returnsStatus(p, p, p, p, p, p, p, p, p, p, p),
  gss_wrap: returnsStatus(p, p, n, n, p, p, p),
  gss_unwrap: returnsStatus(p, p, p, p, p, p),
  gss_release_buffer: returnsStatus(p, p),
  gss_release_name: returnsStatus(p, p),
  gss_release_cred: returnsStatus(p, p),
  gss_delete_sec_context: returnsStatus(p, p, p),
  // GSS-API cannot renew or drop a ticket. These are found in the library that it depends on.
  krb5_init_context: returnsStatus(p),
  krb5_cc_default: returnsStatus(p, p),
  krb5_cc_resolve: returnsStatus(p, p, p),
  krb5_cc_get_principal: returnsStatus(p, p, p),
  krb5_get_renewed_creds: returnsStatus(p, p, p, p, p),
  krb5_cc_initialize: returnsStatus(p, p, p),
  krb5_cc_store_cred: returnsStatus(p, p, p),
  krb5_cc_close: returnsStatus(p, p),
  krb5_cc_destroy: returnsStatus(p, p),
  krb5_free_cred_contents: returnsNothing(p, p),
  krb5_free_principal: returnsNothing(p, p),
  krb5_free_context: returnsNothing(p),
  error_message: { return: p, arguments: ['int64'] },
} as const;

export interface Library {
  readonly ffi: typeof Ffi;
  readonly functions: Ffi.DynamicLibraryResult<typeof SIGNATURES>['functions'];
}

/** Throws `KerberosError`. */
export function loadLibrary(): Library {
  if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch))
    throw new KerberosError('library', 'Kerberos works only on Linux, on x64 and arm64.');
  const ffi = process.getBuiltinModule('node:ffi');
  if (ffi === undefined) {
    const message = `Kerberos needs node:ffi, which this Node (${process.version}) does not offer. Use Node 26.10 or later.`;
    throw new KerberosError('library', message);
  }
  try {
    return { ffi, functions: ffi.dlopen(FILE, SIGNATURES).functions };
  } catch (error) {
    throw new KerberosError(
      'library',
      `Kerberos needs the library ${FILE}, which cannot be loaded (${String(error)}). ` +
        'Install libgssapi-krb5-2 on Debian and Ubuntu, or krb5-libs on Red Hat and Alpine.',
    );
  }
}

/** The memory of the arguments of some calls. It is kept until it is disposed of. */
export class CallMemory implements Disposable {
  readonly #ffi: typeof Ffi;
  readonly #buffers: Buffer[] = [];

  constructor({ ffi }: Library) {
    this.#ffi = ffi;
  }

  /** A copy with a zero after it, as C's strings have. */
  copy(content: Uint8Array | string): bigint {
    const bytes = Buffer.from(content);
    // The garbage collector moves small typed arrays, but no `ArrayBuffer`.
    const kept = Buffer.from(new ArrayBuffer(bytes.length + 1));
    bytes.copy(kept);
    this.#buffers.push(kept);
    return this.#ffi.getRawPointer(kept);
  }

  structure(...fields: readonly (bigint | number)[]): bigint {
    const bytes = Buffer.alloc(fields.length * FIELD_BYTES);
    for (const [at, field] of fields.entries())
      bytes.writeBigUInt64LE(BigInt(field), at * FIELD_BYTES);
    return this.copy(bytes);
  }

  /** A length and a pointer, as `gss_buffer_desc` and `gss_OID_desc` have them. */
  counted(content: Uint8Array | string): bigint {
    return this.structure(Buffer.byteLength(content), this.copy(content));
  }

  /** A place for a number or a pointer that a call returns. */
  result(): bigint {
    return this.structure(0);
  }

  read(structure: bigint, field = 0): bigint {
    return this.#ffi.getUint64(structure, field * FIELD_BYTES);
  }

  [Symbol.dispose](): void {
    this.#buffers.length = 0;
  }
}
