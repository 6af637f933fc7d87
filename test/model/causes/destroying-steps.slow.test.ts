import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { sampleCluster } from '../../../lab/samples/samples.ts';
import { type DistributionId, distributionProfiles } from '../../../src/model/commands/distributions.ts';
import { formatStep, type Step } from '../../../src/model/core/step.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { lex } from '../../source-lexer.ts';
import { getCommand } from '../steps.ts';
import { causeCases } from './cases/cases.ts';
import { replayForDistributions } from './views.ts';

/** Words that indicate a potentially destructive step. */
const destructiveWords =
  /\b(remove|rm|mv|restore|empty|delete|wipe|reset|replace|erase|overwrite|purge|drop|kill|force-new-cluster|cluster-reset)\b/i;

/** The folders and files that contain advice for the user. */
const modules = [
  'model/causes',
  'model/checks',
  'model/maintenance/forced-start.ts',
  'model/maintenance/restart-risks.ts',
  'model/releases',
  'model/stored',
  'tools/inspect/model',
  'tools/inspect/log-claims.ts',
  'model/metrics/registry',
  'model/commands',
  'logs',
  'collector/background',
  'tools/diagnostics',
  'collector/local-node',
];

const warns = 'it says what to avoid';
const noStep = 'it tells what is, and is no step';

/**
 * Every text with such a word: the part that makes it safe, and why that is enough. A new text needs a row. Before
 * adding one, work out when the advice would be wrong, and state that condition in the text itself.
 */
const reviewed: readonly (readonly [part: string, why: string])[] = [
  ['Unless the files are from before and after a restore', noStep],
  ['enable-pprof force-new-cluster', 'it is a list of flag names'],
  ['cluster-remove-delay', 'it is a list of flag names'],
  // Removing a member
  ['Only if its log shows none, stop it and replace it', 'a learner has a copy and no vote'],
  ['Only if the member is not needed, remove it', 'it never started, so that no data is there'],
  [
    'remove one instead: a permanently lost member if there is one, otherwise only while all are healthy',
    'the rest keeps its quorum',
  ],
  ['first, others only while all are healthy', 'the rest keeps its quorum'],
  ['Take a snapshot of each member before you replace any of them', 'the snapshots come first'],
  ['Replace a member only if it differs and all others agree (etcdoc rescue member', 'the snapshot comes first'],
  ['Take a snapshot of each differing member before you replace it', 'the snapshot comes first'],
  ['remove a permanently lost node from both Kubernetes and etcd', 'that node is gone already'],
  ['on a persistent volume, while all others are healthy', 'a snapshot comes first, and the others have the data'],
  ['to remove the member, only if its node is gone for good', 'the guide checks quorum and saves a snapshot first'],
  ['Deleting a node does not remove its member', noStep],
  ['replace the member (etcdoc rescue member)', 'it has lost its address, and the guide saves a snapshot first'],
  ['copy the data directory and start the server once', 'only for a single member, and the copy comes first'],
  // Emptying a data directory
  ['which shows how to join with an empty directory', 'the data belongs to a member that was removed'],
  ['and empty its data directory. No key was ever written to it (revision 1)', 'it names the place'],
  // Restoring a snapshot
  ['restore that new snapshot to a persistent volume', 'only for a single member, whose data was saved just before'],
  ['mv $', 'a directory is renamed, after the condition and the snapshot'],
  [' as the guide of ', 'only rescue quorum prints it, after it has checked that quorum is lost'],
  // Client data
  ['delete unneeded keys', 'only its owner can say what that is'],
  ['delete those that are not needed', 'only their owner can say which those are'],
  ['before you delete $', 'it is the snapshot'],
  [`delete \${} (\${})`, 'only for events and reports, after the snapshot and with the cost'],
  ['to delete them with your own etcdctl', 'it is the same deletion'],
  ['Run etcdctl del --prefix', 'the keys of etcdoc itself'],
  ['remove these settings and all v2 data', 'etcd 3.6 cannot serve that data, and does not start with it'],
  // Processes
  ['kill -CONT', 'it resumes a process'],
  ['remove --force-new-cluster before its next start', warns],
  ['Make sure that --force-new-cluster is no longer set', warns],
  // Settings, flags and connectivity
  ...[
    'Remove it from --endpoints',
    'remove the setting $',
    'remove that setting',
    'remove that gate',
    'Remove the endpoint from the list',
    "Remove etcd's CPU limit",
    'Remove that flag',
    'replace all --experimental-* settings',
    'replace --debug, --log-output',
    'Remove the flag after one start',
    `Otherwise restore $\{} of`,
    'Restore the network between',
    'to restore quorum',
    'replace ENDPOINT with',
    'replace them with a watch',
    'replace it with the real value',
    'remove --encod',
    'remove --show-value',
    'remove it, or store the object with --encoding json',
  ].map((part) => [part, 'it touches no data and no member'] as const),
  ['make it delete its keys or attach leases', "it changes a client, and only that client's keys"],
  ['Copy the data directory if it is still readable, then', 'the copy comes first'],
  ['If it is the only server, copy its data directory and', 'the copy comes first, and no other member is dropped'],
  ['remove the old member if this host replaces it', 'its host is gone, and etcd rejects a removal that breaks quorum'],
  ['After the fix, run systemctl reset-failed', 'it resets a systemd counter'],
  ...[
    'Remove WatchdogSec=',
    `Remove $\{} from $\{}`,
    'Restore that file, or correct',
    'Restore the right file, or correct',
    'Correct or restore that file',
    'remove it from /etc/fstab',
    'If you edited the file, restore it',
    'remove these settings before its next start',
    'Remove size and time limits',
  ].map((part) => [part, 'it changes only configuration'] as const),
  // Texts that are not steps
  ['force-new-cluster is set, so the next start', noStep],
  ['check whether it started with an empty data directory', 'it only looks'],
  ['or an empty cluster was started', 'it only looks'],
  ['a restore loses every write', noStep],
  ['prints the restore steps', noStep],
  ['its data directory is empty or outdated', noStep],
  ['a partial restore can cause this', noStep],
  ['so you need no restore', noStep],
  ['an OOM kill', noStep],
  ['the cluster was recreated without it', noStep],
  ['The alarm list is empty', noStep],
  ['started with --force-new-cluster', noStep],
  ['force-new-cluster under $', noStep],
  ['set to an empty value', noStep],
  ['the database is empty', noStep],
  ['remove a member or change a data directory until you know which cluster is in use', warns],
  ['restore data until you know', warns],
  ['Do not delete or restore data until you know', warns],
  ['delete anything under member/', warns],
  ['Do not start or replace that member', warns],
  ['Test a restore on another host', 'on another host'],
  ['snapshot. A restore would lose them', noStep],
  ['the restore of a snapshot each leave one member', noStep],
  ['grep -o force-new-cluster', 'it only looks'],
  ['--force-new-cluster can corrupt a member', warns],
  ['any user can delete keys and change users', noStep],
  ['it is empty', noStep],
  ['} is empty', noStep],
  ['with the empty fields of Kubernetes', noStep],
  ['. Each put, delete or transaction', noStep],
  ['(POST|PUT|PATCH|DELETE)', noStep],
];

const root = new URL('../../../src/', import.meta.url);
const texts = readdirSync(root, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.ts') && modules.some((module) => file.startsWith(module)))
  .flatMap((file) => {
    const source = readFileSync(new URL(file, root), 'utf8');
    // A `dont` field is a warning, not advice. The formatter can wrap its conditional.
    const { strings, templates } = lex(source.replaceAll(/^ *dont: .*(?:\n *[?:] .*)*,$/gm, ''));
    return [...strings, ...templates].map((text) => ({ file, text }));
  });
/** Matches names of commands and errors. The second test checks the text that is printed with them. */
const isName = (text: string) => /^(\S+|member remove|etcd remove-member \$\{\})$/.test(text);

test('no unreviewed text advises removing, wiping or restoring anything', () => {
  const found = texts.filter(({ text }) => destructiveWords.test(text) && !isName(text));
  const unreviewed = found.filter(({ text }) => !reviewed.some(([part]) => text.includes(part)));
  expect(unreviewed).toEqual([]);
  expect(reviewed.filter(([part]) => !found.some(({ text }) => text.includes(part)))).toEqual([]);
});

/** The step lists as they are printed. A user reads each list from its first step. */
const listStepLists = ({ causes, findings }: ClusterView): readonly (readonly Step[])[] => [
  ...causes.flatMap((cause) => [cause.do, cause.next]),
  ...findings.map(({ remedy }) => [remedy]),
];

const unstarted = { name: '', clientUrls: [], status: false, page: false, learner: true } as const;
const risky = ['quorum-lost', 'learner-stalled', 'cluster-mismatch', 'partition', 'member-down'] as const;
const replays = [...risky.flatMap((id) => causeCases[id]), [sampleCluster(0, { d: unstarted })]].map(
  replayForDistributions,
);

test.each([undefined, ...(Object.keys(distributionProfiles) as DistributionId[])])(
  'on %s a command that removes a member or creates a cluster comes after its precondition',
  (distribution) => {
    const lists = replays.flatMap((viewOn) => listStepLists(viewOn(distribution)));
    const isDestroying = (step: Step) =>
      /rescue (member|quorum)|member remove |remove-member|snapshot restore|cluster-reset| del | rm | mv /.test(
        getCommand(step) ?? '',
      );
    const printed = lists.flatMap((steps) => steps.map((step, at) => ({ step, before: steps.slice(0, at + 1) })));
    const commands = printed.filter(({ step }) => isDestroying(step));
    expect(commands.length).toBeGreaterThan(3);
    expect(
      commands.filter(
        ({ before }) =>
          !before.some((step) =>
            /\bonly if\b|^if .*(come back|gone for good|should be a member)/i.test(formatStep(step)),
          ),
      ),
    ).toEqual([]);
  },
);
