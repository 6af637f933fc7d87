import { parseArgs } from 'node:util';
import { fieldDisks } from '../test/lab/field-disks.ts';
import { judgeRun } from '../test/oracle/judge.ts';
import { recordRun } from '../test/oracle/record-run.ts';
import { buildExecutableIfStale } from './fresh-build.ts';
import { step } from './steps.ts';

const usage = `usage: npm run oracle -- [--members 3|5] [--wide | --failpoints] [DIR...]
Scores the first two lines of top against what really happened. Without DIR, it first records a new run of the seed
ETCDOC_TEST_SEED in .reports/, which takes about 15 minutes and needs strace and cc. The seed also picks the disks.
--wide records partial faults, and faults during a reboot. --failpoints uses etcd's own failpoints, and needs Go.`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { members: { type: 'string', default: '3' }, wide: { type: 'boolean' }, failpoints: { type: 'boolean' } },
});
const members = Number(values.members);
if ((members !== 3 && members !== 5) || (values.wide && values.failpoints)) {
  console.error(usage);
  process.exit(2);
}
if (positionals.length === 0) {
  const seed = Number(process.env.ETCDOC_TEST_SEED || 1);
  const disk = fieldDisks[seed % fieldDisks.length] ?? 'good';
  const faults = (values.wide && 'wide') || (values.failpoints && 'failpoints') || 'single';
  const directory = `.reports/oracle-${members}-${seed}-${faults}`;
  const program = process.env.ETCDOC_TESTED_PROGRAM ?? (await buildExecutableIfStale());
  await step(`Recording seed ${seed} on ${members} members with the disk ${disk}`, () =>
    recordRun({ seed, members, disk, program, directory, faults }),
  );
  positionals.push(directory);
}
for (const directory of positionals) {
  const { samples, errors, hasPassed } = await judgeRun(directory);
  console.log([...errors, `${directory}: ${errors.length} errors in ${samples} samples`].join('\n'));
  if (!hasPassed) process.exitCode = 1;
}
