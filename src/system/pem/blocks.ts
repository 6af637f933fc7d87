/** `line` and `lastLine` are 1-based. */
export type PemBlock = {
  readonly label: string;
  readonly line: number;
  readonly lastLine: number;
  readonly bytes: Buffer;
  /** Whether the label or headers show that a password is needed. */
  readonly isEncrypted?: boolean;
  /** Phrased to follow `the certificate`. */
  readonly defect?: string | undefined;
};

type Marker = {
  readonly isBegin: boolean;
  readonly label: string;
  readonly line: number;
  readonly isExact: boolean;
  /** The text up to the next marker. */
  readonly body: string[];
};

/** Also matches mangled and truncated markers, because an unrecognized block would be dropped silently. */
const markerPattern =
  /([-\u2010-\u2015]{1,5}) ?(BEGIN|END) ([A-Z0-9 #]{0,60})([-\u2010-\u2015]{0,5})|-----(?:B|BE|BEG|BEGI|BEGIN)$/g;

/** Tolerates surrounding text, indentation and email quoting. Ignores blocks that are commented out with `#`. */
export function parsePemBlocks(text: string): PemBlock[] {
  const markers = findMarkers(text);
  return markers.flatMap((marker, index): PemBlock[] => {
    const { label, line } = marker;
    const toBadBlock = (defect: string, lastLine: number) => [
      { label, line, lastLine, bytes: Buffer.alloc(0), defect },
    ];
    if (!marker.isBegin) return markers[index - 1]?.isBegin ? [] : toBadBlock('has no BEGIN line', line);
    const end = markers[index + 1];
    if (end === undefined || end.isBegin)
      return toBadBlock('is truncated (no END line)', line + marker.body.length - 1);
    if (!marker.isExact || !end.isExact || end.label !== label)
      return toBadBlock('has a modified BEGIN or END line', end.line);
    const base64 = marker.body
      .filter((part) => !/^(?:Proc-Type|DEK-Info|Comment):/.test(part))
      .join('')
      .replaceAll(' ', '');
    if (!isBase64(base64)) return toBadBlock('has characters that are not base64', end.line);
    const isEncrypted =
      label.startsWith('ENCRYPTED') || marker.body.some((part) => /^Proc-Type:.*ENCRYPTED/.test(part));
    return [{ label, line, lastLine: end.line, bytes: Buffer.from(base64, 'base64'), isEncrypted }];
  });
}

function findMarkers(text: string): Marker[] {
  const markers: Marker[] = [];
  for (const [index, rawLine] of text.split('\n').entries()) {
    const line = rawLine
      .replace(/[\u200b\u00ad]/g, '')
      .replace(/\s/g, ' ')
      .replace(/^[ >]+/, '')
      .trimEnd();
    let offset = 0;
    for (const match of line.startsWith('#') ? [] : line.matchAll(markerPattern)) {
      const [matched, leading, keyword, label = '', trailing] = match;
      // A heading such as `--- BEGIN OF THE LIST ---` is not a marker.
      const isExact = leading === '-----' && trailing === '-----';
      if (!isExact && leading !== '-----' && keyword !== undefined && !/CERTIFICATE|KEY/.test(label)) continue;
      if (match.index > offset) markers.at(-1)?.body.push(line.slice(offset, match.index));
      markers.push({ isBegin: keyword !== 'END', label: label.trim(), line: index + 1, isExact, body: [] });
      offset = match.index + matched.length;
    }
    markers.at(-1)?.body.push(line.slice(offset));
  }
  return markers;
}

export const isBase64 = (text: string): boolean => !/[^A-Za-z0-9+/]/.test(text.replace(/==?$/, ''));

/** Returns canonical PEM, which every library accepts. */
export const formatPemBlock = ({ label, bytes }: PemBlock): string =>
  `-----BEGIN ${label}-----\n${bytes.toString('base64').replace(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`;

export const isCertificateBlock = ({ label }: PemBlock): boolean => /^(?:TRUSTED |X509 )?CERTIFICATE$/.test(label);

export const isKeyBlock = ({ label }: PemBlock): boolean => /^(?:RSA |EC |DSA |ENCRYPTED )?PRIVATE KEY$/.test(label);

/** Returns the content if the bytes are exactly one DER sequence, otherwise undefined. */
export function readDerSequence(bytes: Buffer): Buffer | undefined {
  const [tag, first = 0] = bytes;
  const size = first > 0x80 ? first - 0x80 : 0;
  if (tag !== 0x30 || size > 4 || bytes.length < 2 + size) return undefined;
  const content = bytes.subarray(2 + size);
  // Java and Windows also write indefinite-length sequences.
  return first === 0x80 || content.length === (size === 0 ? first : bytes.readUIntBE(2, size)) ? content : undefined;
}
