import { Command, Option } from 'commander';
import { UsageError } from '../../text/errors.ts';
import { addDefragFlags } from '../options/defrag-settings.ts';
import { addHelp, type HelpSections } from '../options/help.ts';
import { pointToHelp } from '../options/help-pointer.ts';
import { asEnum, asSeconds, asTimeOrAge } from '../options/parsers.ts';
import { addActionFlags, addConnectionFlags, createIgnoreOption } from '../options/shared-flags.ts';
import { splitCommaList } from '../options/user-input.ts';
import { version } from '../process/version.ts';
import type { RescueFlags } from '../run/maintenance/maintenance.ts';
import type { GuideFlags } from '../run/maintenance/rescue.ts';
import { setRunner } from './set-runner.ts';

const load = () => import('../run/maintenance/maintenance.ts');

const exitCodes: NonNullable<HelpSections['exitCodes']> = [
  ['0', 'done, or nothing to do'],
  ['1', 'refused, failed or not confirmed'],
  ['2', 'invalid usage or configuration'],
  ['3', 'unknown: a member, the alarms or the lock is out of reach, or a saved snapshot could not be confirmed'],
  ['130', 'interrupted by Ctrl-C (143 for SIGTERM, 129 for a closed terminal)'],
];

const rescueExitCodes: NonNullable<HelpSections['exitCodes']> = [
  ['0', 'done, or nothing to do'],
  ['1', 'steps remain, or the plan was refused, failed or not confirmed'],
  ['2', 'invalid usage or configuration'],
  ['3', 'etcdoc cannot see enough to decide'],
  ...exitCodes.slice(-1),
];

const confirmationNote =
  'On a terminal, the command shows its plan and asks. Elsewhere it needs --yes. It refuses to run if it would harm the cluster.';

export function createRescueCommand(): Command {
  const addMembers = (text: string, previous: readonly string[] = []) => [...previous, ...splitCommaList(text)];
  const command = new Command('rescue')
    .description('recover from a full database, lost quorum or a lost member')
    .argument('<problem>', 'nospace, quorum or member', asEnum(['nospace', 'quorum', 'member'])('rescue'))
    .argument('[args...]', 'member: its name or id; quorum: data directories or snapshots to compare')
    .option('--without <members>', 'nospace: continue although these members are down (names or ids)', addMembers)
    .option('--from <path>', 'quorum: restore this snapshot or data directory instead of the newest data')
    .option('--backups <dir>', 'quorum: the directory that contains the snapshots')
    .option('--peer-url <urls>', 'the peer URL of the member to add or restore, if it is unknown', parsePeerUrls)
    .option('--new-host', 'member: its host is new or was reinstalled')
    .option('--undo', 'quorum: show the way back to the old cluster')
    .option('--all', 'quorum, member: print all steps, not only the next one');
  return configureAction(command, async () => runRescue, {
    examples: [
      ['Free space and disarm the NOSPACE alarm', 'etcdoc rescue nospace'],
      ['On a surviving host, show how to get quorum back', 'etcdoc rescue quorum'],
      ['On a healthy host, show how to replace cp-2', 'etcdoc rescue member cp-2'],
    ],
    notes: [
      'quorum and member change nothing. They print the next step for your distribution and exit with 1 while steps remain. Run them again after each step.',
      'nospace compacts, defragments all members, disarms NOSPACE and verifies that writes work. It deletes no key. If a member is down, it needs --without, and one more failure can then cost quorum. On a terminal it shows its plan and asks. Elsewhere it needs --yes.',
    ],
    exitCodes: rescueExitCodes,
  });
}

async function runRescue(problem: string, args: readonly string[], flags: RescueFlags & GuideFlags): Promise<number> {
  const owners = [
    ['--without', flags.without, 'nospace'],
    ['--yes', flags.yes, 'nospace'],
    ['--from', flags.from, 'quorum'],
    ['--backups', flags.backups, 'quorum'],
    ['--peer-url', flags.peerUrl, 'member', 'quorum'],
    ['--new-host', flags.newHost, 'member'],
    ['--undo', flags.undo, 'quorum'],
    ['--all', flags.all, 'quorum', 'member'],
  ] as const;
  for (const [flag, value, ...problems] of owners)
    if (value !== undefined && !problems.some((owner) => owner === problem))
      throw pointToHelp(new UsageError(flag, `it applies only to rescue ${problems.join(' and ')}`, 'remove it'));
  if (problem === 'quorum') return (await import('../run/maintenance/rescue.ts')).runRescueQuorum(args, flags);
  const [name] = args;
  if (problem === 'nospace') {
    if (name !== undefined) throw new UsageError('rescue nospace', `unexpected argument "${name}"`, 'remove it');
    return (await load()).runRescueNospace(flags);
  }
  if (!name || args.length > 1)
    throw new UsageError('rescue member', 'it takes one name or id', 'for example: etcdoc rescue member cp-2');
  return (await import('../run/maintenance/rescue.ts')).runRescueMember(name, flags);
}

/** etcd requires a scheme and a port, and compares peer URLs as text. */
const parsePeerUrls = (text: string): string[] =>
  text.split(',').map((item) => {
    const url = /^https?:\/\/(?:[\w.-]+|\[[\da-f:.]+\]):\d+(?=\/?$)/i.exec(item.trim())?.[0];
    if (url !== undefined && URL.canParse(url)) return url;
    throw new UsageError('--peer-url', `invalid URL "${item}"`, 'use a URL such as https://10.0.0.12:2380');
  });

export function createCompactCommand(): Command {
  const command = new Command('compact')
    .description('compact old revisions')
    .argument('[revision]', 'the oldest revision to keep (default: the latest)', parseRevision);
  return configureAction(command, async () => (await load()).runCompact, {
    examples: [['Compact to the latest revision', 'etcdoc compact']],
    notes: [confirmationNote],
  });
}

export function createDisarmCommand(): Command {
  const addAlarm = (text: string, previous: readonly string[] = []) =>
    previous.concat(asEnum(['nospace', 'corrupt'])('disarm')(text.toLowerCase()).toUpperCase());
  const command = new Command('disarm')
    .description('disarm an alarm once its cause is fixed')
    .argument('[alarms...]', 'nospace, corrupt or both (default: nospace)', addAlarm);
  return configureAction(command, async () => (await load()).runDisarm, {
    examples: [
      ['Disarm NOSPACE after freeing space', 'etcdoc disarm'],
      ['Disarm CORRUPT after replacing the corrupt member', 'etcdoc disarm corrupt'],
    ],
    notes: [
      'Only the named alarms are disarmed: NOSPACE if there is space again, and CORRUPT if all voters hold the same data.',
      confirmationNote,
    ],
  });
}

export function createMoveLeaderCommand(): Command {
  const command = new Command('move-leader')
    .description('move the leader to another voter')
    .argument('[to]', 'name or id of the new leader (default: the healthiest follower)');
  return configureAction(command, async () => (await load()).runMoveLeader, {
    examples: [
      ['Move the leader to the healthiest follower', 'etcdoc move-leader'],
      ['Move it to cp-2', 'etcdoc move-leader cp-2'],
    ],
    notes: [confirmationNote],
  });
}

export function createSnapshotCommand(): Command {
  const command = new Command('snapshot')
    .description('save a snapshot of the database')
    .usage('[options] [save] <file>')
    .argument('<file>', 'the file to write, or - for standard output')
    .option('--replace', 'replace an existing file once the new snapshot is confirmed');
  // The optional word `save` makes the file the second operand.
  command.allowExcessArguments().hook('preAction', skipSaveWord);
  return configureAction(command, async () => (await load()).runSnapshot, {
    examples: [
      ['Save a verified snapshot', 'etcdoc snapshot save backup.db'],
      [
        'Compress it, and delete it on failure',
        'set -o pipefail; etcdoc snapshot - | gzip > backup.db.gz || rm backup.db.gz',
      ],
    ],
    notes: [
      'A snapshot changes nothing in etcd, so there is no confirmation. The file gets its final name only after its checksum is verified.',
      'The source must serve a linearizable read, and neither an alarm nor a comparison must show that its data differs. Otherwise the snapshot is still saved, and the exit code is 3. If the file exists, that snapshot is saved as FILE.unconfirmed.',
      'Only small databases are compared by their hashes, because a hash blocks the clients of its member.',
      'To verify a snapshot, use etcdoc inspect FILE. To restore one, use etcdoc rescue quorum --from FILE.',
      'With -, all text goes to stderr, including that of -o json. Only exit code 0 means that the snapshot is complete and confirmed.',
    ],
  });
}

function skipSaveWord(command: Command): void {
  const { args } = command;
  const [file, excess] = args[0] === 'save' && args.length > 1 ? args.slice(1) : args;
  if (excess !== undefined)
    throw pointToHelp(new UsageError('snapshot', `unexpected argument "${excess}"`, 'pass one file'));
  command.processedArgs[0] = file;
}

export function createDrainReadyCommand(): Command {
  const command = new Command('drain-ready')
    .description('prepare a member for a reboot, or wait until it is back')
    .argument('<member>', 'name or id of the member')
    .option('--wait', 'only wait until the member has restarted and caught up')
    .addOption(new Option('--release', 'release the maintenance lock without a restart').conflicts(['wait', 'since']))
    .option(
      '--since <time>',
      'with --wait, also accept a restart after this time or age, such as 10m',
      asTimeOrAge('--since'),
    )
    .addOption(createIgnoreOption().conflicts(['wait', 'release']))
    .option('--timeout <time>', 'maximum time to wait, in seconds or with a unit', asSeconds(1)('--timeout'), 1800)
    .option('-v, --verbose', 'show the plan, each step and the conditions of the gate');
  return configureAction(command, async () => (await load()).runDrainReady, {
    examples: [
      ['Before the reboot, wait until it is safe and move the leader', 'etcdoc drain-ready cp-1 --yes'],
      ['After the reboot, wait until the member has caught up', 'etcdoc drain-ready cp-1 --wait'],
    ],
    notes: [
      'The command takes the maintenance lock, which blocks other actions until the member is back, for 20 minutes at most. --wait also releases it, and accepts only a proven restart since the approval, its own start or --since.',
      'For a rolling reboot, run both examples for one member at a time, and stop if either fails.',
      'It asks only before it moves the leader. A script needs --yes for that, because any member can be the leader.',
    ],
  });
}

const ignoredFlags = [
  '-w, --write-out <format>',
  '--debug [bool]',
  '--hex [bool]',
  '--max-recv-bytes <bytes>',
  '--max-request-bytes <bytes>',
];

export function createDefragCommand(): Command {
  const command = new Command('defrag')
    .description('defragment the database to free disk space')
    .version(version, '--version', 'print the version');
  addHelp(addDefragFlags(addActionFlags(command)), {
    examples: [
      ['Defragment all members', 'etcdoc defrag --cluster'],
      ['Delete all older revisions first', 'etcdoc defrag --cluster --compaction'],
      [
        'Defragment only members that use over 80% of their quota',
        "etcdoc defrag --cluster --defrag-rule 'dbQuotaUsage > 0.8'",
      ],
    ],
    notes: [
      'Members are defragmented one at a time, the leader last, and each must catch up before the next starts. Nothing starts while a voter is missing. The health, id, leader, revision, term, index and size of each member are printed before and after.',
      'On a terminal, defrag shows its plan and asks. Elsewhere it runs at once, like etcdctl defrag. It accepts the flags of etcdctl defrag and etcd-defrag, and the ETCD_DEFRAG_* variables.',
    ],
    exitCodes,
  });
  addConnectionFlags(command);
  // Match the flag syntax of etcdctl and etcd-defrag.
  const findOption = (name: string) => command.options.find(({ long }) => long === name);
  findOption('--version')?.hideHelp();
  const srv = findOption('--discovery-srv');
  if (srv !== undefined) Object.assign(srv, { short: '-d', flags: `-d, ${srv.flags}` });
  Object.assign(findOption('--insecure-skip-tls-verify') ?? {}, { optional: true });
  for (const flag of ignoredFlags)
    command.addOption(new Option(flag, 'accepted for etcdctl compatibility and ignored').hideHelp());
  return setRunner(command, async () => (await import('../run/maintenance/defrag.ts')).runDefragCommand);
}

const configureAction = (command: Command, loadRunner: Parameters<typeof setRunner>[1], help: HelpSections): Command =>
  setRunner(addConnectionFlags(addHelp(addActionFlags(command), { exitCodes, ...help })), loadRunner);

function parseRevision(text: string): bigint {
  if (/^[1-9]\d{0,17}$/.test(text)) return BigInt(text);
  throw new UsageError('compact', `invalid revision "${text}"`, 'use a positive integer');
}
