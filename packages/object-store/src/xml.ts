/** The responses of S3 and Azure. Values stay text, and what is not XML has no elements. */

export async function parseXml(body: Buffer): Promise<Readonly<Record<string, unknown>>> {
  const { XMLParser } = await import('fast-xml-parser');
  const parser = new XMLParser({
    parseTagValue: false,
    trimValues: false,
    htmlEntities: true,
    stopNodes: ['*.ETag'],
    isArray: (name) => name === 'Contents' || name === 'Blob',
  });
  try {
    return parser.parse(body);
  } catch {
    return {};
  }
}
