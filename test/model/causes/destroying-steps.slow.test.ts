import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type DistributionId, distributionProfiles } from '../../../src/model/commands/distributions.ts';
import { formatStep, type Step } from '../../../src/model/core/step.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { lex } from '../../source-lexer.ts';
import { threeAt } from '../samples.ts';
import { commandOf } from '../steps.ts';
import { incidents } from './incidents.ts';
import { viewOf } from './views.ts';

/** Words of steps after which something may be gone. */
const destroying =
  /\b(remove|rm|mv|restore|empty|delete|wipe|reset|replace|erase|overwrite|purge|drop|kill|force-new-cluster|cluster-reset)\b/i;

/** Where the texts stand that tell people what to do. */
const modules = [
  'model/causes',
  'model/checks',
  'model/files',
  'model/metrics/registry',
  'model/commands',
  'diagnostics',
];

const warns = 'it says what to avoid';
const noStep = 'it tells what is, and is no step';

/**
 * Every text with such a word, by the part that keeps it from doing harm, and why that is enough. A new text needs a row: ask first when it
 * would be wrong, and let the text itself say so.
 */
const reviewed: readonly (readonly [part: string, why: string])[] = [
  // A member that is removed
  ['Only if that data is permanently lost, remove the member. The others keep quorum', 'printed with a quorum alone'],
  ['Only if it stays stalled and its log shows no incoming snapshot, remove it', 'a learner has a copy and no vote'],
  ['Only if its log shows none, remove it', 'a learner has a copy and no vote'],
  ['Only if the member is not needed, remove it', 'it never started, so that no data is there'],
  [
    'Or remove one: a permanently lost member if there is one, otherwise only while all are healthy',
    'the rest keeps its quorum',
  ],
  ['first, others only while all are healthy', 'the rest keeps its quorum'],
  ['etcdctl member remove ', 'the step before it keeps a copy of the files, and it says: with a quorum'],
  ['then empty the data directory and add the member again', 'the same'],
  [
    'Take a snapshot of that member and replace it, but only if all other members agree',
    'the others have the same data',
  ],
  ['Take a snapshot of each member before you replace any of them', 'the snapshots come first'],
  ['mv /etc/kubernetes/manifests/etcd.yaml', 'it stops the static pod, and keeps the manifest'],
  ['run k0s reset and install the controller with that token', 'the data of that host was moved aside before'],
  ['run kubeadm reset, then kubeadm join --control-plane', 'the data of that host was moved aside before'],
  [', and remove "cluster-init:"', 'it edits a setting that would found another cluster'],
  ['it would create a second, empty cluster', warns],
  ['Only if its data is permanently lost, replace the member. The others keep quorum', 'printed only with a quorum'],
  [
    'Replace a member only if it differs and all others agree, and take a snapshot of it first',
    'the snapshot comes first',
  ],
  ['Take a snapshot of each differing member before you remove it', 'the snapshot comes first'],
  ['remove a permanently lost node from both Kubernetes and etcd', 'that node is gone already'],
  ['If it is gone and the others have quorum, remove the member', 'its data is gone already'],
  ['on a persistent volume, while all others are healthy', 'a snapshot comes first, and the others have the data'],
  // A data directory that is emptied
  ['and empty its data directory. No key was ever written to it (revision 1)', 'it names the place'],
  ['Add it again with an empty data directory: the voters have all data', 'a learner has a copy'],
  // A snapshot that is restored
  ['. Do not restore an older snapshot', 'the voter that is left has the newest data, which is saved first'],
  ['restore that new snapshot to a persistent volume', 'only for a single member, whose data was saved just before'],
  ['snapshot restore backup.db ', 'into a new directory'],
  [
    'Only if their data is permanently lost, take a snapshot of a remaining voter and restore from it',
    'the newest data',
  ],
  ['restore a snapshot only if too few remain, and first take a new one', 'the newest data'],
  ['server --cluster-reset', 'the step before says when'],
  ['once with --force-new-cluster, then remove the flag', 'the steps before say when, and save the data'],
  ['--system-labels-to-wipe=EPHEMERAL', 'the steps before say when, save the data and prove that the file is whole'],
  ['mv $', 'a directory is renamed, after the condition and the snapshot'],
  ['k0s restore ARCHIVE && k0s start', 'the archive was made of the voter that is left, a step before'],
  ['/usr/local/bin/quorum-restore.sh', 'it keeps the data of that node'],
  ['then cluster-restore.sh DIR as its guide describes', 'of a backup that is made just then'],
  // Data of clients
  ['delete unneeded keys', 'only its owner can say what that is'],
  ['Run etcdctl del --prefix', 'the keys of etcdoc itself'],
  // A process
  ['Kill and restart etcd only once the host is healthy', 'it hangs, and keeps its data'],
  ['remove --force-new-cluster before its next start', warns],
  ['Make sure that --force-new-cluster is no longer set', warns],
  // Settings, flags and connectivity
  ...[
    'Remove it from --endpoints',
    'Remove the endpoint from the list',
    "Remove etcd's CPU limit",
    'remove its CPU limit',
    'Remove that flag',
    'Remove the flag after one start',
    'Remove the flag from its unit',
    'Remove it from the arguments',
    'remove WatchdogSec=',
    'remove "server:" from the configuration',
    'restore --listen-peer-urls',
    'Restore the network between',
    'to restore quorum',
    'replace ENDPOINT with',
    'replace them with a watch',
    'replace it with the real value',
    'remove --encod',
    'remove --show-value',
    'remove it, or store the object with --encoding json',
  ].map((part) => [part, 'it touches no data and no member'] as const),
  ['Delete unneeded keys, or raise', 'only keys that are not needed'],
  ['make it delete its keys or attach leases', "it changes a client, and only that client's keys"],
  ['Copy the data directory if it is still readable, then', 'the copy comes first'],
  ['If it is the only server, copy its data directory and', 'the copy comes first, and no other member is dropped'],
  ['remove the old member if this host replaces it', 'its host is gone, and etcd rejects a removal that breaks quorum'],
  ['snapshot restore FILE --data-dir NEW-DIR', 'it writes a new directory'],
  ['After the fix, run systemctl reset-failed', 'it resets a systemd counter'],
  ...[
    'Remove WatchdogSec=',
    `Remove $\{} from $\{}`,
    'Restore that file, or correct',
    'Remove size and time limits',
  ].map((part) => [part, 'it changes only configuration'] as const),
  ['to reset its connections', 'it restarts a member that serves no clients, and keeps its data'],
  // No steps
  ['its data directory is empty or outdated', noStep],
  ['a partial restore can cause this', noStep],
  ['so you need no restore', noStep],
  ['an OOM kill', noStep],
  ['The alarm list is empty', noStep],
  ['started with --force-new-cluster', noStep],
  ['the database is empty', noStep],
  ['remove a member or change a data directory until you know which cluster is in use', warns],
  ['restore data until you know', warns],
  ['Do not delete or restore data until you know', warns],
  ['delete anything under member/', warns],
  ['. Keep the old one until you are sure that the others have all data', warns],
  ['Test a restore on another host', 'on another host'],
  ['snapshot. A restore would lose them', noStep],
  ['was possibly started with --force-new-cluster', noStep],
  ['grep -o force-new-cluster', 'it only looks'],
  ['--force-new-cluster can corrupt a member', warns],
  ['any user can delete keys and change users', noStep],
  ['Fix the cause, run systemctl reset-failed and start the unit', 'it resets a counter of systemd, and no data'],
  ['it is empty', noStep],
  ['} is empty', noStep],
  ['with the empty fields of Kubernetes', noStep],
  ['. Each put, delete or transaction', noStep],
  ['(POST|PUT|PATCH|DELETE)', noStep],
];

const root = new URL('../../../src/', import.meta.url);
const texts = modules.flatMap((module) =>
  readdirSync(new URL(module, root), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) => {
      const source = readFileSync(new URL(`${module}/${file}`, root), 'utf8');
      // A `dont` field is a warning, not advice. The formatter can wrap its conditional.
      const { strings, templates } = lex(source.replaceAll(/^ *dont: .*(?:\n *[?:] .*)*,$/gm, ''));
      return [...strings, ...templates].map((text) => ({ file: `${module}/${file}`, text }));
    }),
);
/** Names of commands and errors; the second test looks at what is printed with them. */
const isName = (text: string) => /^(\S+|member remove|etcd remove-member \$\{\})$/.test(text);

test('no unreviewed text advises removing, wiping or restoring anything', () => {
  const found = texts.filter(({ text }) => destroying.test(text) && !isName(text));
  const unseen = found.filter(({ text }) => !reviewed.some(([part]) => text.includes(part)));
  expect(unseen).toEqual([]);
  expect(reviewed.filter(([part]) => !found.some(({ text }) => text.includes(part)))).toEqual([]);
});

/** Lists of steps as they are printed, each to be read from its beginning. */
const stepsOf = ({ causes, findings }: ClusterView): readonly (readonly Step[])[] => [
  ...causes.flatMap((cause) => [cause.do, cause.next]),
  ...findings.map(({ remedy }) => [remedy]),
];

test.each([undefined, ...(Object.keys(distributionProfiles) as DistributionId[])])(
  'on %s a command that removes a member or creates a cluster comes after its precondition',
  (distribution) => {
    const unstarted = { name: '', clientUrls: [], status: false, page: false, learner: true } as const;
    const risky = ['quorum-lost', 'learner-stalled', 'cluster-mismatch', 'partition', 'member-down'] as const;
    const lists = [...risky.flatMap((id) => incidents[id]), [threeAt(0, { d: unstarted })]].flatMap((samples) =>
      stepsOf(viewOf(samples, { distribution })),
    );
    const isDestroying = (step: Step) =>
      /member remove |remove-member|snapshot restore|cluster-reset| del | rm | mv /.test(commandOf(step) ?? '');
    const printed = lists.flatMap((steps) => steps.map((step, at) => ({ step, before: steps.slice(0, at + 1) })));
    const commands = printed.filter(({ step }) => isDestroying(step));
    expect(commands.length).toBeGreaterThan(3);
    expect(commands.filter(({ before }) => !before.some((step) => /\bonly if\b/i.test(formatStep(step))))).toEqual([]);
  },
);
