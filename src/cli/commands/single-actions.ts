import { Command, Option } from 'commander';
import { UsageError } from '../../text/errors.ts';
import { addActionFlags, addConnectionFlags } from '../options/connection-flags.ts';
import { momentOrAge, oneOf, seconds } from '../options/parsers.ts';
import { listOf } from '../options/typed-text.ts';
import { runBy } from './run-by.ts';

const load = () => import('../run/single-action.ts');

const exitCodes = `
Exit codes:
  0  done, or nothing was to do
  1  refused, failed, or nobody agreed
  2  wrong usage or configuration
  3  no member answers
  130, 143, 129  ended by Ctrl-C, SIGTERM or the end of its terminal before all was done`;

const asks =
  'It shows its plan and asks on a terminal; elsewhere it wants --yes. It is refused where it would do harm.';

export function rescueCommand(): Command {
  const command = new Command('rescue')
    .description('the way out of a full database, in one command')
    .argument('<from>', 'nospace', oneOf(['nospace'])('rescue'))
    .option(
      '--without <members>',
      'go on although these members are away: names or ids',
      (text: string, before: readonly string[] = []) => [...before, ...listOf(text)],
    );
  const more = `
Finds what fills the database, removes old revisions, defragments all members, ends the alarm NOSPACE, sees that writes work, and says when it
will be full again. No key is deleted: when the data itself is too much, it says so.
With a member away it is refused, and the command that does without is told: one more failure may then cost the quorum.
${asks}`;
  return finish(command, async () => (await load()).rescue, more);
}

export function compactCommand(): Command {
  const command = new Command('compact')
    .description('remove old revisions of the keys')
    .argument('[revision]', 'the first revision that stays; without it the latest', revisionOf);
  return finish(command, async () => (await load()).compact);
}

export function disarmCommand(): Command {
  const command = new Command('disarm')
    .description('end an alarm, once its cause is gone')
    .argument(
      '[alarms...]',
      'nospace, corrupt or both; without one nospace',
      (text: string, before: readonly string[] = []) => [
        ...before,
        oneOf(['nospace', 'corrupt'])('disarm')(text.toLowerCase()).toUpperCase(),
      ],
    );
  const more = `
It ends what you name, and no other alarm: NOSPACE once there is room again, CORRUPT once it has seen that all voters hold the same data.
${asks}`;
  return finish(command, async () => (await load()).disarm, more);
}

export function moveLeaderCommand(): Command {
  const command = new Command('move-leader')
    .description('hand the leadership to another voter')
    .argument('[to]', 'name or id of the member; without it the fittest voter is taken');
  return finish(command, async () => (await load()).moveLeader);
}

export function snapshotCommand(): Command {
  const command = new Command('snapshot')
    .description('write a snapshot of the database to a file')
    .argument('<file>', 'the file to write, or - for standard output')
    .option('--replace', 'replace a file of this name, once the new one is whole');
  const more = `
It changes nothing in etcd, so it does not ask. The checksum is verified while it is written; the file has its name only when it is whole.
With - the snapshot goes to standard output, and all text to stderr, that of -o json too. Only exit code 0 says that it is whole:
  set -o pipefail; etcdoc snapshot - | gzip > backup.db.gz || rm backup.db.gz`;
  return finish(command, async () => (await load()).snapshot, more);
}

export function drainReadyCommand(): Command {
  const command = new Command('drain-ready')
    .description('prepare a member to be taken down, or wait until it is back')
    .argument('<member>', 'its name or id')
    .option('--wait', 'prepare nothing: wait until it has been down and is in step again')
    .addOption(
      new Option('--release', 'it stays up after all: let others be treated again').conflicts(['wait', 'since']),
    )
    .option(
      '--since <time>',
      'with --wait: a restart after this counts too, as 10m (ago) or a moment',
      momentOrAge('--since'),
    )
    .option('--timeout <time>', 'how long to wait at most', seconds(1)('--timeout'), 1800);
  const more = `
It waits until the others do without the member, moves the leader away, and ends with code 0 when it can be taken down. Node by node:
  etcdoc drain-ready cp-1 --yes && ssh cp-1 reboot; etcdoc drain-ready cp-1 --wait && echo next
From then on nothing else is treated until it is back, for 20 minutes at most; --wait ends that, too.
With --wait only a restart counts that it sees itself, or that came after --since.`;
  return finish(command, async () => (await load()).drainReady, more);
}

const finish = (command: Command, run: Parameters<typeof runBy>[1], more = `\n${asks}`): Command =>
  runBy(addConnectionFlags(addActionFlags(command).addHelpText('after', `${more}\n${exitCodes}`)), run);

function revisionOf(text: string): bigint {
  if (/^[1-9]\d{0,17}$/.test(text)) return BigInt(text);
  throw new UsageError('compact', `${text} is no revision`, 'write a whole number from 1');
}
