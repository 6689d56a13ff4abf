/**
 * Subnets in CIDR notation as the hosts of access control entries.
 *
 * Spec: KIP-1276, RFC 4632; what is accepted, and the reasons, are those of Kafka 4.4.
 */
import { canonicalAddress } from './ip-address.ts';

/**
 * The family and the leading bits of a subnet, or all bits of an address, as text. A subnet contains
 * every address and subnet whose bits start with its own. Undefined for any other host.
 */
export function hostBits(host: string): string | undefined {
  const parsed = parse(host.includes('/') ? host : `${host}/${host.includes(':') ? 128 : 32}`);
  return parsed.type === 'subnet' ? parsed.bits : undefined;
}

/** Why the text is no subnet. */
export function subnetRefusal(text: string): string | undefined {
  const parsed = parse(text);
  return parsed.type === 'refused' ? parsed.reason : undefined;
}

type Parsed =
  | { readonly type: 'subnet'; readonly bits: string }
  | { readonly type: 'refused'; readonly reason: string };

function parse(text: string): Parsed {
  return text.includes(':') ? parseV6(text) : parseV4(text);
}

function parseV4(text: string): Parsed {
  if (!/^(\d{1,3}\.){3}\d{1,3}\/\d{1,2}$/.test(text)) return refused(`Could not parse [${text}]`);
  const octets = text.split(/[./]/).map(Number);
  const length = octets.pop() ?? 0;
  const large = octets.find((octet) => octet > 255);
  if (large !== undefined) return refused(`Value [${large}] not in range [0,255]`);
  if (length > 32) return refused(`Value [${length}] not in range [0,32]`);
  return { type: 'subnet', bits: `4:${bitsOf(octets, 8).slice(0, length)}` };
}

function parseV6(text: string): Parsed {
  const slash = text.indexOf('/');
  const [address, lengthText] = [text.slice(0, slash), text.slice(slash + 1)];
  if (!/^[+-]?\d+$/.test(lengthText))
    return refused(`Could not parse [${text}] - invalid prefix length`);
  const length = Number(lengthText);
  if (length < 0 || length > 128)
    return refused(`Could not parse [${text}] - prefix length must be between 0 and 128`);
  // Java allows brackets and an interface, and ignores both.
  const canonical = canonicalAddress(address.replace(/^\[(.*)\]$/, '$1').replace(/%.+/, ''));
  if (canonical === undefined) return refused(`Could not parse [${address}]`);
  if (!canonical.includes(':'))
    return refused(`Could not parse [${address}] - not an IPv6 address`);
  const groups = canonical.split(':').map((group) => Number.parseInt(group, 16));
  return { type: 'subnet', bits: `6:${bitsOf(groups, 16).slice(0, length)}` };
}

function bitsOf(numbers: readonly number[], width: number): string {
  return numbers.map((number) => number.toString(2).padStart(width, '0')).join('');
}

function refused(reason: string): Parsed {
  return { type: 'refused', reason };
}
