import { Command } from 'commander';
import { addConnectionFlags } from '../options/connection-flags.ts';
import { addHelp, type HelpSections } from '../options/help.ts';
import { count, seconds } from '../options/parsers.ts';
import { runBy } from './run-by.ts';

const help: HelpSections = {
  examples: [
    ['Record overnight in the background', 'nohup etcdoc record night.ndjson --duration 8h &'],
    ['Replay it at 60 times the speed', 'etcdoc top --replay night.ndjson --speed 60'],
  ],
  notes: [
    'A sample takes about 1.4 kB per member, or about 60 MB in eight hours for three members at the default interval.',
    'At 64 MiB the file is rotated to FILE.1, FILE.2 and so on. The newest 16 files (1 GiB) are kept, and only files of this recording are deleted. Keep them in one directory: --replay FILE plays them all.',
  ],
};

export function recordCommand(): Command {
  const command = new Command('record')
    .description('record samples to a file for later replay')
    .argument('<file>', 'a new NDJSON file, readable only by its owner; a .gz name compresses it')
    .option('-d, --interval <seconds>', 'time between samples, at least 0.5', seconds(0.5)('--interval'), 2)
    .option('-n, --count <count>', 'stop after this many samples', count('--count'))
    .option('--duration <time>', 'stop after this time, such as 90s or 8h', seconds(1)('--duration'));
  addHelp(command, help);
  return runBy(addConnectionFlags(command), async () => (await import('../run/record.ts')).record);
}
