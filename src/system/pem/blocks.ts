/** What stands between a BEGIN and its END. `line` and `lastLine` count from 1. */
export type PemBlock = {
  readonly label: string;
  readonly line: number;
  readonly lastLine: number;
  readonly bytes: Buffer;
  /** Whether its label or its headers say that a password is needed. */
  readonly isEncrypted?: boolean;
  /** What is wrong with it, as it follows `the certificate`. */
  readonly fault?: string | undefined;
};

type Mark = {
  readonly begins: boolean;
  readonly label: string;
  readonly line: number;
  readonly isExact: boolean;
  /** The text from here to the next mark. */
  readonly after: string[];
};

/** Also what an editor or a cut has left of a mark: a block that is not seen would be dropped without a word. */
const marks =
  /([-\u2010-\u2015]{1,5}) ?(BEGIN|END) ([A-Z0-9 #]{0,60})([-\u2010-\u2015]{0,5})|-----(?:B|BE|BEG|BEGI|BEGIN)$/g;

/** The blocks of a text, whatever stands around them, indented or quoted as in a mail. One that is commented out with `#` is none. */
export function pemBlocks(text: string): PemBlock[] {
  const all = marksIn(text);
  return all.flatMap((mark, index): PemBlock[] => {
    const { label, line } = mark;
    const faulty = (fault: string, lastLine: number) => [{ label, line, lastLine, bytes: Buffer.alloc(0), fault }];
    if (!mark.begins) return all[index - 1]?.begins ? [] : faulty('has no BEGIN line', line);
    const end = all[index + 1];
    if (end === undefined || end.begins) return faulty('is truncated (no END line)', line + mark.after.length - 1);
    if (!mark.isExact || !end.isExact || end.label !== label)
      return faulty('has a modified BEGIN or END line', end.line);
    const base64 = mark.after
      .filter((part) => !/^(?:Proc-Type|DEK-Info|Comment):/.test(part))
      .join('')
      .replaceAll(' ', '');
    if (!isBase64(base64)) return faulty('has characters that are not base64', end.line);
    const isEncrypted = label.startsWith('ENCRYPTED') || mark.after.some((part) => /^Proc-Type:.*ENCRYPTED/.test(part));
    return [{ label, line, lastLine: end.line, bytes: Buffer.from(base64, 'base64'), isEncrypted }];
  });
}

function marksIn(text: string): Mark[] {
  const found: Mark[] = [];
  for (const [index, written] of text.split('\n').entries()) {
    const line = written
      .replace(/[\u200b\u00ad]/g, '')
      .replace(/\s/g, ' ')
      .replace(/^[ >]+/, '')
      .trimEnd();
    let at = 0;
    for (const match of line.startsWith('#') ? [] : line.matchAll(marks)) {
      const [whole, before, word, label = '', behind] = match;
      // A title such as `--- BEGIN OF THE LIST ---` is text around the blocks.
      const isExact = before === '-----' && behind === '-----';
      if (!isExact && before !== '-----' && word !== undefined && !/CERTIFICATE|KEY/.test(label)) continue;
      if (match.index > at) found.at(-1)?.after.push(line.slice(at, match.index));
      found.push({ begins: word !== 'END', label: label.trim(), line: index + 1, isExact, after: [] });
      at = match.index + whole.length;
    }
    found.at(-1)?.after.push(line.slice(at));
  }
  return found;
}

export const isBase64 = (text: string): boolean => !/[^A-Za-z0-9+/]/.test(text.replace(/==?$/, ''));

/** A block as every library reads it. */
export const pemText = ({ label, bytes }: PemBlock): string =>
  `-----BEGIN ${label}-----\n${bytes.toString('base64').replace(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`;

export const isCertificate = ({ label }: PemBlock): boolean => /^(?:TRUSTED |X509 )?CERTIFICATE$/.test(label);

export const isKey = ({ label }: PemBlock): boolean => /^(?:RSA |EC |DSA |ENCRYPTED )?PRIVATE KEY$/.test(label);

/** What is inside the one sequence of DER that these bytes are; undefined when they are something else, or more, or less. */
export function insideDer(bytes: Buffer): Buffer | undefined {
  const [tag, first = 0] = bytes;
  const size = first > 0x80 ? first - 0x80 : 0;
  if (tag !== 0x30 || size > 4 || bytes.length < 2 + size) return undefined;
  const inside = bytes.subarray(2 + size);
  // Java and Windows also write sequences that do not say their length.
  return first === 0x80 || inside.length === (size === 0 ? first : bytes.readUIntBE(2, size)) ? inside : undefined;
}
