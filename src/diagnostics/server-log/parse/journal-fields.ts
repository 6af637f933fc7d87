import { type Around, aroundLine, type Block, longestLine, type TakeRecord } from './around.ts';

const heading = /^(?:__CURSOR=|__REALTIME_TIMESTAMP=|[A-Z][a-z]{2} (\d{4}-\d\d-\d\d [\d:.]{8,18} \S{1,9}) \[s=)/;
const field = /^(?: {4})?([A-Z_][A-Z\d_]{1,63})(=|$)/;
const mostFields = 200;

/** Whether a line begins an entry of `journalctl -o verbose` or `-o export`. */
export const beginsJournalFields = (line: string): boolean => heading.test(line);

/** Reads one such entry, which has a line for each field. */
export function createJournalFields(take: TakeRecord): Block {
  const fields = new Map<string, string>();
  let around: Around | undefined;
  let [last, isBinary, isVerbose, size] = ['', false, false, 0];

  function set(name: string, text: string): void {
    size += text.length + 1;
    last = name;
    if (size > longestLine && around !== undefined) around.cut = 'too-long';
    else if (fields.size < mostFields || fields.has(name)) fields.set(name, (fields.get(name) ?? '') + text);
  }

  return {
    take(line, lineNumber) {
      const [begins, time] = heading.exec(line) ?? [];
      if (around !== undefined && begins !== undefined && !(last === '__CURSOR' && line.startsWith('__R')))
        return false;
      around ??= aroundLine(lineNumber);
      const [head, name, sign] = field.exec(line) ?? [];
      if (time !== undefined) {
        isVerbose = true;
        set('time', time);
      } else if (head !== undefined && name !== undefined) {
        isBinary = sign === '';
        fields.delete(name);
        set(name, line.slice(head.length));
      } else if (isBinary) set(last, `\n${line}`);
      else if (isVerbose && line.startsWith('     ')) set(last, `\n${line.slice(last.length + 5)}`);
      else return line === '';
      return true;
    },
    end() {
      // A text with a line end in it stands behind its length, which has eight bytes.
      const text = fields.get('MESSAGE') ?? '';
      fields.set('MESSAGE', text.slice(text.lastIndexOf('\0', 10) + 1));
      if (around !== undefined) take(Object.fromEntries(fields), around, '');
    },
  };
}
