const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** The text in these bytes; undefined when a person could not read it. */
export function readableText(bytes: Uint8Array): string | undefined {
  try {
    const text = strict.decode(bytes);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what no text has
    return /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f]/.test(text) ? undefined : text;
  } catch {
    return undefined;
  }
}
