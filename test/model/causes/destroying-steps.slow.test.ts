import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type Step, stepText } from '../../../src/model/basics/step.ts';
import { type DistributionId, distributions } from '../../../src/model/commands/distributions.ts';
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
const rooms = [
  'model/causes',
  'model/checks',
  'model/files',
  'model/metrics/registry',
  'model/commands',
  'diagnostics',
];

const warns = 'it says what not to do';
const noStep = 'it tells what is, and is no step';

/**
 * ★ Every text with such a word, by the part that keeps it from doing harm, and why that is enough. A new text needs a row: ask first when it
 * would be wrong, and let the text itself say so.
 */
const reviewed: readonly (readonly [part: string, why: string])[] = [
  // A member that is removed
  [
    'only if that data is gone for good, remove the member, which the others go on without',
    'printed with a quorum alone',
  ],
  [
    'only if it stays so, and its log tells of no snapshot that it receives, remove it',
    'a learner has a copy and no vote',
  ],
  ['Only if its log tells of none, remove it', 'a learner has a copy and no vote'],
  ['Only if no etcd is to run there, remove the member', 'it has never started, so that no data is there'],
  [
    'Or remove one: that which is gone for good, if there is one, else only while all answer',
    'the rest keeps its quorum',
  ],
  ['first those that are gone for good, others only while all answer', 'the rest keeps its quorum'],
  ['etcdctl member remove ', 'the step before it keeps a copy of the files, and it says: with a quorum'],
  ['then empty the data directory and add the member again', 'the same'],
  ['replace that member, after a snapshot of it, and only if all others agree', 'the others have the same data'],
  ['take a snapshot of each member before you replace any of them', 'the snapshots come first'],
  ['mv /etc/kubernetes/manifests/etcd.yaml', 'it stops the static pod, and keeps the manifest'],
  ['run k0s reset, and install the controller with that token', 'the data of that host was moved aside before'],
  ['run kubeadm reset, then kubeadm join --control-plane', 'the data of that host was moved aside before'],
  [', and remove "cluster-init:"', 'it edits a setting that would found another cluster'],
  ['it would found a second, empty cluster', warns],
  // A data directory that is emptied
  ['and empty the data directory of that one: no key was ever written to it (revision 1)', 'it names the place'],
  ['then add it again, with an empty data directory: the voters have all data', 'a learner has a copy'],
  // A snapshot that is restored
  ['has, and restore no older snapshot', 'the voter that is left has the newest data, which is saved first'],
  ['snapshot restore backup.db ', 'into a new directory'],
  [
    'Only when their data is gone for good, take a snapshot of a voter that is left, and restore that one',
    'the newest data',
  ],
  ['restore a snapshot only when there are too few of them, and first a new one', 'the newest data'],
  ['server --cluster-reset', 'the step before says when'],
  ['once with --force-new-cluster, then take that flag out again', 'the steps before say when, and save the data'],
  ['--system-labels-to-wipe=EPHEMERAL', 'the steps before say when, save the data and prove that the file is whole'],
  ['mv $', 'a directory is renamed, after the condition and the snapshot'],
  ['k0s restore ARCHIVE && k0s start', 'the archive was made of the voter that is left, a step before'],
  ['/usr/local/bin/quorum-restore.sh', 'it keeps the data of that node'],
  ['then cluster-restore.sh DIR as its guide says', 'of a backup that is made just then'],
  // Data of clients
  ['delete what is not needed', 'only its owner can say what that is'],
  ['Remove them with etcdctl del --prefix', 'the keys of etcdoc itself'],
  // A process
  ['kill and start it again only when the host is well', 'it hangs, and keeps its data'],
  ['when you restore the next time, give etcdutl --bump-revision', 'it tells nobody to restore'],
  ['--force-new-cluster must go before it starts again', warns],
  ['See that --force-new-cluster is not set any more', warns],
  // No steps
  ['started with --force-new-cluster', noStep],
  ['the data is empty', noStep],
  ['remove a member or change a data directory before that is known', warns],
  ['restore nothing before that', warns],
  ['Delete no data and restore nothing before that is known', warns],
  ['delete nothing below member/', warns],
  ['keep its data directory until it is certain that all data is here', warns],
  ['keep the old one until it is certain that the others have all data', warns],
  ['Try a restore from time to time, on another host', 'on another host'],
  ['a restore loses them', noStep],
  ['may have been started with --force-new-cluster', noStep],
  ['grep -o force-new-cluster', 'it only looks'],
  ['--force-new-cluster can ruin a member', warns],
  ['any user can delete keys and change users', noStep],
  ['and back: a rule may drop one direction', noStep],
  ['OOM kill, panic', noStep],
  ['then systemctl reset-failed, and start the unit', 'it resets a counter of systemd, and no data'],
  ['it is empty', noStep],
  ['} is empty', noStep],
  ['with the empty fields of Kubernetes', noStep],
  ['each put, delete or transaction', noStep],
  ['(POST|PUT|PATCH|DELETE)', noStep],
];

const root = new URL('../../../src/', import.meta.url);
const texts = rooms.flatMap((room) =>
  readdirSync(new URL(room, root), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) => {
      const source = readFileSync(new URL(`${room}/${file}`, root), 'utf8');
      // Those say what not to do.
      const { strings, templates } = lex(source.replaceAll(/^ *dont: .*,$/gm, ''));
      return [...strings, ...templates].map((text) => ({ file: `${room}/${file}`, text }));
    }),
);
/** Names of commands and errors; the second test looks at what is printed with them. */
const isName = (text: string) => /^(\S+|member remove|etcd remove-member \$\{\})$/.test(text);

test('no text tells to remove, empty or restore something that was not reviewed', () => {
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

test.each([undefined, ...(Object.keys(distributions) as DistributionId[])])(
  'on %s a command that removes a member or makes a new cluster stands behind its condition',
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
    expect(commands.filter(({ before }) => !before.some((step) => /\bonly if\b/i.test(stepText(step))))).toEqual([]);
  },
);
