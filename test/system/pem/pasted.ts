import { textEncoders } from '../../lab/file-formats.ts';

const eachLine = (before: string) => (text: string) => text.replace(/^(?=.)/gm, before);

/** PEM as people save and paste it. All of it is read. */
export const pastedPem: Readonly<Record<string, (text: string) => Buffer | string>> = {
  ...textEncoders,
  indented: eachLine('    '),
  'a value of YAML': (text) => `data:\n  pem: |\n${eachLine('    ')(text)}other: 1\n`,
  'quoted twice in a mail': eachLine('> > '),
  'in a Markdown fence': (text) => `Here it is:\n\n\`\`\`pem\n${text}\`\`\`\n`,
  'with non-breaking spaces': (text) => eachLine('  ')(text).replaceAll(' ', '\u00a0'),
  'with those of Windows-1252': (text) => Buffer.from(text.replaceAll(' ', '\u00a0'), 'latin1'),
  'with spaces at the ends and empty lines': (text) => text.replaceAll('\n', ' \t\n\n'),
  'on one line, as echo without quotes writes it': (text) => text.replaceAll('\n', ' '),
};
