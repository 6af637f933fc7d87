import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { fieldDisks } from '../../lab/inject/field-disks.ts';
import { judgeRun, type OracleScore } from '../../lab/oracle/judge.ts';
import { judgePastRun } from '../../lab/oracle/late-opening.ts';
import { recordRun } from '../../lab/oracle/record-run.ts';
import { judgeSteadyFaults, recordSteadyFaults } from '../../lab/oracle/steady-faults.ts';
import { readTruth, runFiles } from '../../lab/oracle/truth.ts';
import { buildExecutableIfStale } from '../build/fresh-build.ts';
import { step } from '../shared/steps.ts';

const usage = `usage: npm run oracle -- [--members 3|5] [--wide | --failpoints | --past | --steady] [DIR...]
Scores the first two lines of top against what really happened. Without DIR, it first records a new run of the seed
ETCDOC_TEST_SEED in .reports/, which takes about 15 minutes and needs strace and cc. The seed also picks the disks.
--wide records partial faults, and faults during a reboot. --failpoints uses etcd's own failpoints, and needs Go.
--past opens a new etcdoc a minute after each fault, and --steady opens one during a lasting fault. That needs root.`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    members: { type: 'string', default: '3' },
    wide: { type: 'boolean' },
    failpoints: { type: 'boolean' },
    past: { type: 'boolean' },
    steady: { type: 'boolean' },
  },
});
const members = Number(values.members);
const [faults = 'single', ...otherModes] = (['wide', 'failpoints', 'past', 'steady'] as const).filter(
  (mode) => values[mode],
);
if ((members !== 3 && members !== 5) || otherModes.length > 0) {
  console.error(usage);
  process.exit(2);
}
if (positionals.length === 0) {
  const seed = Number(process.env.ETCDOC_TEST_SEED || 1);
  const disk = fieldDisks[seed % fieldDisks.length] ?? 'good';
  const directory = `.reports/oracle-${members}-${seed}-${faults}`;
  const program = process.env.ETCDOC_TESTED_PROGRAM ?? (await buildExecutableIfStale());
  await step(`Recording seed ${seed} on ${members} members with the disk ${disk}`, () =>
    faults === 'steady'
      ? recordSteadyFaults(program, directory)
      : recordRun({ seed, members, disk, program, directory, faults }),
  );
  positionals.push(directory);
}
for (const directory of positionals) {
  const { samples, errors, hasPassed } = await pickJudge(directory)(directory);
  console.log([...errors, `${directory}: ${errors.length} errors in ${samples} samples`].join('\n'));
  if (!hasPassed) process.exitCode = 1;
}

function pickJudge(directory: string): (directory: string) => Promise<OracleScore> {
  if (!existsSync(join(directory, runFiles.truth))) return judgeSteadyFaults;
  return readTruth(directory).openedOn === undefined ? judgeRun : judgePastRun;
}
