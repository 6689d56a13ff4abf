/** The `Link` header (RFC 8288). */

const link = /<([^<>]*)>((?:"(?:[^"\\]|\\.)*"|[^",<])*)/g;
const parameter = /;\s*([^\s=;]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^;]*))/g;

/** The target of the first link that has `next` among its relations. */
export function nextLink(header: string): string | undefined {
  return header.matchAll(link).find(([, , parameters = '']) => {
    const [, , quoted, plain] =
      parameters.matchAll(parameter).find(([, name]) => name?.toLowerCase() === 'rel') ?? [];
    return (quoted ?? plain ?? '').toLowerCase().split(/\s+/).includes('next');
  })?.[1];
}
