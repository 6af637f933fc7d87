/** Says what has to stand at a place of a document. Never what stands there: it may be secret. */
export function wrong(path: string, wanted: string): never {
  throw new Error(`${path.slice(1)}: expected ${wanted}`);
}

/** Bytes, or their base64. */
export function bytesIn(value: unknown, path: string): Uint8Array {
  if (value instanceof Uint8Array) return value;
  const text = typeof value === 'string' ? value.replace(/[\r\n]/g, '') : '?';
  return text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text)
    ? Buffer.from(text, 'base64')
    : wrong(path, 'base64');
}
