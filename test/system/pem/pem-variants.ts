import { textEncoders } from '../../../lab/files/file-formats.ts';

const prefixLines = (prefix: string) => (text: string) => text.replace(/^(?=.)/gm, prefix);

/** Ways in which users save and paste PEM text. etcdoc must read all of them. */
export const pemVariants: Readonly<Record<string, (text: string) => Buffer | string>> = {
  ...textEncoders,
  indented: prefixLines('    '),
  'a value of YAML': (text) => `data:\n  pem: |\n${prefixLines('    ')(text)}other: 1\n`,
  'quoted twice in a mail': prefixLines('> > '),
  'in a Markdown fence': (text) => `Here it is:\n\n\`\`\`pem\n${text}\`\`\`\n`,
  'with non-breaking spaces': (text) => prefixLines('  ')(text).replaceAll(' ', '\u00a0'),
  'with those of Windows-1252': (text) => Buffer.from(text.replaceAll(' ', '\u00a0'), 'latin1'),
  'with spaces at the ends and empty lines': (text) => text.replaceAll('\n', ' \t\n\n'),
  'on one line, as echo without quotes writes it': (text) => text.replaceAll('\n', ' '),
};
