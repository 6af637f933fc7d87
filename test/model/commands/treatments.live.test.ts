// @module-tag safety

import { basename, delimiter, dirname } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { fillQuota } from '../../../lab/clients/quota.ts';
import { enableAuth } from '../../../lab/cluster/auth.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pickFollower, waitForLeader } from '../../../lab/cluster/leadership.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { addLearner, killRemovedMember } from '../../../lab/cluster/membership.ts';
import { installPrograms } from '../../../lab/hosts/install-programs.ts';
import { runShellLine } from '../../../lab/hosts/run-shell-line.ts';
import { type ProcessResult, runProgram } from '../../../lab/program/program.ts';
import { resolveEtcdBinary } from '../../../lab/servers/binaries.ts';
import { openTerminal } from '../../../lab/terminal/terminal.ts';
import { eventually } from '../../../lab/wait.ts';
import { createCommands } from '../../../src/model/commands/commands.ts';
import type { DistributionId } from '../../../src/model/commands/distributions.ts';
import type { EtcdctlCommand } from '../../../src/model/commands/etcdctl.ts';
import type { MemberView } from '../../../src/model/view/view.ts';
import { runWithShortTimings } from '../../scenarios/with-short-timings.ts';

runWithShortTimings();

const version = '3.5';
const quotaBytes = 16 * 2 ** 20;
let cluster: LabCluster;
/** The environment of a shell in which the user has exported etcdctl's connection settings. */
let exported: Readonly<Record<string, string>>;

beforeAll(async () => {
  cluster = await startCluster({ members: 3, version, tls: 'mtls', quotaBytes });
  const { ca, cert, key } = getTlsFiles(cluster);
  const { etcdctl } = await resolveEtcdBinary(version);
  const inPod = `exec env -i PATH=${dirname(etcdctl)}:/usr/bin`;
  const endpoints = cluster.endpoints.join(',');
  const path = await installPrograms(cluster.directory, version, {
    // Simulates a pod, which has its own file paths and does not inherit this shell's environment.
    crictl: `[ "$1 $2" = "ps -q" ] && exec echo c0ffee
[ "$1 $2" = "exec c0ffee" ] || exit 9
shift 2
for word; do
  shift
  set -- "$@" "$(printf %s "$word" | sed 's|=/etc/kubernetes/pki/etcd/ca.crt|=${ca}|; s|=/etc/kubernetes/pki/etcd/server.crt|=${cert}|; s|=/etc/kubernetes/pki/etcd/server.key|=${key}|')"
done
# In the pod the member has the port that etcdctl asks by itself.
case "$*" in *--endpoints=*) ;; *) set -- "$@" --endpoints=${cluster.endpoints[0]} ;; esac
${inPod} "$@"`,
    oc: `[ "$1 $2 $3 $5 $6 $7" = "exec -n openshift-etcd -c etcdctl --" ] || exit 9
shift 7
${inPod} ETCDCTL_ENDPOINTS=${endpoints} ETCDCTL_CACERT=${ca} ETCDCTL_CERT=${cert} ETCDCTL_KEY=${key} "$@"`,
  });
  exported = {
    PATH: path,
    HOME: '/nonexistent',
    ETCDCTL_ENDPOINTS: endpoints,
    ETCDCTL_CACERT: ca,
    ETCDCTL_CERT: cert,
    ETCDCTL_KEY: key,
  };
});
afterAll(() => cluster?.stop());

function getTlsFiles({ tls }: LabCluster) {
  if (tls === undefined) throw new Error('a cluster without TLS');
  return tls;
}

/** Runs a line as it was printed. */
const paste = (line: string, more: Readonly<Record<string, string>> = {}): Promise<ProcessResult> =>
  runShellLine(line, { ...exported, ...more });

/** Runs `etcdoc check` from the certificate directory, with relative paths. */
function runCheck(...flags: string[]): Promise<ProcessResult> {
  const { ca, cert, key } = getTlsFiles(cluster);
  const files = ['--cacert', basename(ca), '--cert', basename(cert), '--key', basename(key)];
  const [endpoint = ''] = cluster.endpoints;
  return runProgram(['check', '--window', '1', '--endpoints', endpoint, ...files, ...flags], { cwd: dirname(ca) });
}

/** The commands in a report that start with `start`, with their line breaks and without their comments. */
const findCommands = (report: string, start: string): string[] =>
  report.match(new RegExp(String.raw`(?<=^ *)${start}(?:\\\n|[^#\n])*`, 'gm'))?.map((line) => line.trim()) ?? [];

const fetchDbSize = async (member: LabMember) => (await member.api.status()).dbSize;

const toMemberView = ({ name, clientUrl }: LabMember) =>
  ({ label: name, sample: { endpoint: clientUrl } }) as MemberView;

/** The promoted member applies its promotion later than the member that handled the request. */
const waitUntilVoter = ({ api }: LabMember) =>
  eventually(async () => !(await api.status()).isLearner, { label: 'a learner that is a voter' });

type RunEtcdctl = (treatment: EtcdctlCommand, ...words: readonly string[]) => Promise<ProcessResult>;

/** Verifies the effect of each etcdctl command. The commands are sent to the leader. */
const verifiers: Readonly<Record<EtcdctlCommand, (runEtcdctl: RunEtcdctl) => unknown>> = {
  'alarm disarm': async (runEtcdctl) => {
    const { api, id } = await waitForLeader(cluster);
    await api.raiseAlarm(id, 'NOSPACE');
    expect(await runEtcdctl('alarm disarm')).toMatchObject({ code: 0 });
    expect((await api.status()).errors).toEqual([]);
  },
  defrag: async (runEtcdctl) => expect((await runEtcdctl('defrag')).stdout).toMatch(/^Finished defragmenting/),
  // This command was added in etcdctl 3.6. On 3.5 the test only verifies that the arguments reach etcdctl intact.
  'downgrade cancel': async (runEtcdctl) =>
    expect((await runEtcdctl('downgrade cancel')).stderr).toMatch(/^Error: unknown command "downgrade" for "etcdctl"/),
  'member list': async (runEtcdctl) =>
    expect((await runEtcdctl('member list')).stdout.trim().split('\n')).toHaveLength(3),
  'move-leader': async (runEtcdctl) => {
    const successor = await pickFollower(cluster);
    expect(await runEtcdctl('move-leader', successor.id)).toMatchObject({ code: 0 });
    expect((await waitForLeader(cluster)).id).toBe(successor.id);
  },
  'member add': async (runEtcdctl) => {
    const { api } = await waitForLeader(cluster);
    // After an election, etcd rejects a new member until all members have been connected for a while.
    const tryAddMember = async () => {
      const { stdout } = await runEtcdctl('member add', 'new', '--learner', '--peer-urls=https://127.0.0.1:1');
      return stdout.includes('ETCD_INITIAL_CLUSTER_STATE="existing"');
    };
    await eventually(tryAddMember, { label: 'a member added as it is printed' });
    const { id = '' } = (await api.memberList()).find(({ name }) => name === '') ?? {};
    await eventually(async () => (await runEtcdctl('member remove', id)).code === 0, { label: 'it removed again' });
  },
  'member update': async (runEtcdctl) => {
    const { id, peerUrl } = await pickFollower(cluster);
    // etcdctl pads an id with spaces instead of leading zeros.
    expect((await runEtcdctl('member update', id, `--peer-urls=${peerUrl}`)).stdout).toContain(
      `Member ${id.padStart(16)} updated`,
    );
  },
  'member promote': async () => {
    const learner = await addLearner(cluster, 'late');
    const promoted = async () => {
      const { findings } = JSON.parse((await runCheck('-o', 'json')).stdout);
      const { remedy } = findings.find((one: { check: string }) => one.check === 'learner');
      const [command] = /ETCDCTL_ENDPOINTS=.*/.exec(remedy) ?? [];
      return command !== undefined && (await paste(command)).code === 0;
    };
    await eventually(promoted, { label: 'the learner promoted as its finding says' });
    await waitUntilVoter(learner);
  },
  'member remove': async (runEtcdctl) => {
    const late = cluster.members.find(({ name }) => name === 'late') ?? (await addLearner(cluster, 'late'));
    const tryRemoveMember = async () => (await runEtcdctl('member remove', late.id)).code === 0;
    await eventually(tryRemoveMember, { label: 'a member removed' });
    await killRemovedMember(cluster, late);
    expect((await (await waitForLeader(cluster)).api.memberList()).map(({ id }) => id)).not.toContain(late.id);
  },
};

test.each(Object.entries(verifiers))('the printed command %s has its intended effect', async (_, promise) => {
  const leader = await waitForLeader(cluster);
  const { etcdctl } = createCommands(undefined, getTlsFiles(cluster));
  await promise((treatment, ...words) => paste(etcdctl(toMemberView(leader), treatment, ...words).command));
});

/** Creates a new revision, because a revision cannot be compacted twice. */
const writeRevision = () => cluster.members[0]?.api.put('written/again', 'x');

/** Runs every etcdctl command that a step recommends. */
async function verifyAllCommands(runEtcdctl: RunEtcdctl) {
  for (const treatment of ['alarm disarm', 'defrag', 'downgrade cancel', 'member list', 'move-leader'] as const)
    await verifiers[treatment](runEtcdctl);
  const learner = await addLearner(cluster, 'late');
  await eventually(async () => (await runEtcdctl('member promote', learner.id)).code === 0, {
    label: 'a learner promoted',
  });
  await waitUntilVoter(learner);
  await verifiers['member remove'](runEtcdctl);
}

test.each(['kubeadm', 'openshift'] as const)('the commands for %s reach etcdctl in the pod intact', async (id) => {
  await verifyAllCommands(async (treatment, ...words) =>
    paste(createCommands(id).etcdctl(toMemberView(await waitForLeader(cluster)), treatment, ...words).command),
  );
  await runManualDefrag(id);
});

test('the short commands do the same in a shell that has one endpoint', async () => {
  // One endpoint is enough to discover the others. A follower alone could not move the leader.
  const { clientUrl } = await pickFollower(cluster);
  const { etcdctl, exports } = createCommands(undefined);
  expect(exports).toBe('eval "$(etcdoc env)"');
  await verifyAllCommands(async (treatment, ...words) => {
    const { short } = etcdctl(toMemberView(await waitForLeader(cluster)), treatment, ...words);
    return paste(`${exports}; ${short}`, { ETCDCTL_ENDPOINTS: clientUrl });
  });
});

/** Runs the manual steps printed with `etcdoc compact` and `etcdoc defrag`, which takes all members, the leader last. */
async function runManualDefrag(id: DistributionId | undefined, more: Readonly<Record<string, string>> = {}) {
  await writeRevision();
  const leader = await waitForLeader(cluster);
  const { revision } = await leader.api.status();
  const members = cluster.members.map(
    (one) => ({ ...toMemberView(one), role: one === leader ? 'leader' : 'follower' }) as MemberView,
  );
  const commands = createCommands(id, id === undefined ? getTlsFiles(cluster) : {}, {
    members,
    revision,
  });
  const byHand = [commands.compact(''), commands.defrag('')].flatMap((step) => step.byHand ?? []);
  const ended = [];
  for (const { command } of byHand) ended.push(await paste(command, more));
  expect(ended[0]?.stdout).toBe(`compacted revision ${revision}\n`);
  const finished = ended[1]?.stdout.match(/^Finished defragmenting.*/gm);
  expect(finished).toHaveLength(3);
  expect(finished?.at(-1)).toContain(leader.clientUrl);
}

test('etcdctl 3.4 accepts the same commands', async () => {
  const { etcdctl } = await resolveEtcdBinary('3.4');
  const older = { PATH: `${dirname(etcdctl)}${delimiter}${exported.PATH}` };
  const buildListCommand = createCommands(undefined, getTlsFiles(cluster)).etcdctl(
    toMemberView(await waitForLeader(cluster)),
    'member list',
  );
  expect(await paste(buildListCommand.command, older)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('m1'),
  });
  await runManualDefrag(undefined, older);
});

test('printed etcdoc commands target the same cluster', async () => {
  const members = cluster.members.map(toMemberView);
  const { etcdoc } = createCommands(undefined, getTlsFiles(cluster), { members });
  for (const diagnostic of ['defrag-plan', 'network']) {
    const { stdout } = await paste(etcdoc(`diagnose ${diagnostic}`).command);
    expect(stdout).toContain(members[0]?.label);
  }
});

// This test must follow the membership tests: a member that joins later replays these writes and exceeds its quota.
test('the printed steps free a full database', async () => {
  await fillQuota(cluster);
  // With these keys, the advice would depend on how many free pages the speed of the writes has left.
  expect(await paste('etcdctl del etcdoc-lab/fill --prefix')).toMatchObject({ code: 0 });
  for (const { api } of cluster.members) await api.range('written/again');
  const report = await eventually(
    async () => {
      const { stdout } = await runCheck('-v');
      return stdout.includes('[quota-exhausted,') && stdout;
    },
    { label: 'a report of the full database' },
  );
  const [[setup], [rescue]] = [findCommands(report, 'eval '), findCommands(report, 'etcdoc rescue nospace')];
  const manualSteps = findCommands(report, 'ETCDCTL_ENDPOINTS=').filter((command) => command.includes('etcdctl'));
  expect(manualSteps, report).toHaveLength(3);
  // The shell has nothing exported, so the printed lines alone must reach the cluster.
  const { PATH = '', HOME = '' } = exported;
  expect(await runShellLine(`${setup}\n${rescue} --yes`, { PATH, HOME }), report).toMatchObject({ code: 0 });

  for (const member of cluster.members) {
    expect((await member.api.status()).errors).toEqual([]);
    expect(Number(await fetchDbSize(member))).toBeLessThan(quotaBytes / 10);
    await member.api.put('written/again', 'x'.repeat(1000));
  }
  // Every member has applied these writes, and none has raised the alarm again.
  for (const { api } of cluster.members) await api.range('written/again');
  for (const { api } of cluster.members) expect((await api.status()).errors).toEqual([]);
});

test('with authentication, the shell prompts for the password once and never prints it', async () => {
  await writeRevision();
  await enableAuth(cluster, 'secret');
  const [member] = cluster.members.map(toMemberView);
  if (member === undefined) throw new Error('a cluster without members');
  const buildListCommand = (user?: string) =>
    createCommands(undefined, { ...getTlsFiles(cluster), user }).etcdctl(member, 'member list');
  await runWithPassword(buildListCommand('root').command, 'started');
  const withUser = { ETCDCTL_USER: 'root:secret' };
  expect(await paste('etcdctl put written/again y', withUser)).toMatchObject({ code: 0 });
  expect((await paste(buildListCommand().command, withUser)).stdout).toContain('started');
});

/** Runs a command, answers its password prompt and waits until it prints `done`. */
async function runWithPassword(command = '', done: string) {
  const terminal = openTerminal('sh', ['-c', command], { columns: 200, env: exported, cwd: '/' });
  await terminal.until((screen) => screen.includes('Password:'), 'a question');
  terminal.send('secret\r');
  await terminal.until((screen) => screen.includes(done), done);
  expect(terminal.screen().match(/Password:/g)).toHaveLength(1);
  expect(terminal.screen()).not.toContain('secret');
  await terminal.exited;
  await terminal.close();
}
