import { existsSync } from 'node:fs';
import type { Content } from '../../system/input/contents.ts';
import { shellWord } from '../../system/input/file-kinds.ts';

const isArchive = (format: string): boolean => format === 'tar' || format === 'zip';

/** The command that writes this content of a file to a new file here. Of an archive in an archive it unpacks the outer one. */
export function unpackCommand(path: string, { packing, entry = '' }: Pick<Content, 'packing' | 'entry'>): string {
  const isNested = packing.filter(isArchive).length > 1;
  const formats = isNested ? packing.slice(0, packing.findIndex(isArchive) + 1) : packing;
  const commands = formats.map((format, at) => {
    const file = at > 0 ? '-' : shellWord(path.replace(/^-/, './-'));
    if (!isArchive(format)) return `${format} -dc${at > 0 ? '' : ` ${file}`}`;
    if (isNested) return format === 'tar' ? `tar -xkf ${file}` : `unzip -n ${file}`;
    if (format === 'tar') return `tar -xOf ${file} ${entry.startsWith('-') ? '-- ' : ''}${shellWord(entry)}`;
    // unzip takes the name for a pattern.
    return `unzip -p ${file} ${shellWord(entry.replace(/[[*?\\]|^-/g, '\\$&'))}`;
  });
  return commands.join(' | ') + (isNested ? '' : ` > ${freeName()}`);
}

/** The shell overwrites without asking. */
function freeName(): string {
  for (let count = 1; ; count += 1) {
    const name = count === 1 ? 'unpacked.db' : `unpacked-${count}.db`;
    if (!existsSync(name)) return name;
  }
}
