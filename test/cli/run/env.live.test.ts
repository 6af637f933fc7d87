import { afterAll, beforeAll, expect, test } from 'vitest';
import { enableAuth } from '../../../lab/cluster/auth.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { moveLeader, pickFollower, waitForLeader } from '../../../lab/cluster/leadership.ts';
import { addLearner, removeMember } from '../../../lab/cluster/membership.ts';
import { installPrograms } from '../../../lab/hosts/install-programs.ts';
import { runShellLine } from '../../../lab/hosts/run-shell-line.ts';
import { pause, resume } from '../../../lab/inject/signals.ts';
import { openTerminal } from '../../../lab/terminal/terminal.ts';

let cluster: LabCluster;
let env: Readonly<Record<string, string>>;
let flags: string;
beforeAll(async () => {
  cluster = await startCluster({ members: 3, version: '3.5', tls: 'mtls' });
  const { tls, endpoints, directory } = cluster;
  flags = `--endpoints ${endpoints[0]} --cacert ${tls?.ca} --cert ${tls?.cert} --key ${tls?.key}`;
  env = { PATH: await installPrograms(directory, '3.5'), HOME: directory, ETCDOC_HOST_ROOT: directory };
});
afterAll(() => cluster?.stop());

/** Runs a command line in a shell that already has ETCDCTL variables for another connection. */
const run = (shell: string, line: string) =>
  runShellLine(line, { ...env, ETCDCTL_DISCOVERY_SRV: 'etcd.invalid', ETCDCTL_COMMAND_TIMEOUT: '3s' }, shell);

test.each([
  ['bash', (words: string) => `eval "$(etcdoc env ${words})"`],
  // Without quotes, the shell joins the output into one line.
  ['dash', (words: string) => `eval $(etcdoc env ${words})`],
  ['fish', (words: string) => `etcdoc env --shell fish ${words} | source`],
])('in %s, etcdctl reaches every member without a flag, the leader last', async (shell, read) => {
  const leader = await waitForLeader(cluster);
  const successor = await pickFollower(cluster);
  const done = async (command: string) => {
    const { stdout, ...ended } = await run(shell, `${read(flags)}; etcdctl ${command}`);
    expect(ended).toEqual({ code: 0, stderr: '' });
    return stdout.trim().split('\n');
  };
  const status = await done('endpoint status');
  expect(status).toHaveLength(3);
  expect(status.at(-1)).toContain(leader.clientUrl);
  expect(await done('member list')).toHaveLength(3);
  const defragmented = await done('--command-timeout=10m defrag');
  expect(defragmented.filter((line) => line.startsWith('Finished defragmenting'))).toHaveLength(3);
  expect(defragmented.at(-1)).toContain(leader.clientUrl);
  expect(await done(`move-leader ${successor.id}`)).toEqual([expect.stringContaining('Leadership transferred')]);
  expect(await waitForLeader(cluster)).toBe(successor);
});

test('a learner and a member that hangs are left out', async () => {
  const learner = await addLearner(cluster, 'late');
  const hung = await pickFollower(cluster);
  pause(hung);
  try {
    const { stdout } = await run(
      'sh',
      `etcdoc env ${flags.replace(/--endpoints \S+/, `--endpoints ${cluster.endpoints}`)}`,
    );
    const [, endpoints = ''] = /^export ETCDCTL_ENDPOINTS=(.*);$/m.exec(stdout) ?? [];
    const others = cluster.members.filter((member) => member !== learner && member !== hung);
    expect(endpoints.split(',').toSorted()).toEqual(others.map(({ clientUrl }) => clientUrl).toSorted());
  } finally {
    resume(hung);
  }
  const alone = await run('sh', `etcdoc env ${flags.replace(/--endpoints \S+/, `--endpoints ${learner.clientUrl}`)}`);
  expect(alone.code).toBe(3);
  expect(alone.stderr).toMatch(
    /^etcdoc: all voters are unreachable, .*: a learner does not list the members: pass a voter\n$/,
  );
  await removeMember(cluster, learner);
});

test('on a terminal, ends with a usage hint', async () => {
  const [first] = cluster.members;
  if (first !== undefined) await moveLeader(cluster, first);
  const terminal = openTerminal('sh', ['-c', `etcdoc env ${flags}`], { columns: 600, env });
  await terminal.exited;
  const lines = terminal.lines().filter((line) => line !== '');
  expect(lines[0]).toMatch(new RegExp(`^export ETCDCTL_ENDPOINTS=.*,${first?.clientUrl};$`));
  expect(lines.at(-1)).toBe(`# to use them: eval "$(etcdoc env ${flags})"`);
  await terminal.close();
});

test('exports the user name, and etcdctl gets the password from its original source', async () => {
  await enableAuth(cluster, 'secret');
  const secret = 'export ETCDCTL_PASSWORD=secret';
  const { stdout } = await run('sh', `${secret}; etcdoc env ${flags} --user root`);
  expect(stdout).toMatch(/^export ETCDCTL_USER=root;$/m);
  expect(stdout).not.toContain('secret');
  const listed = await run('sh', `${secret}; eval "$(etcdoc env ${flags} --user root)"; etcdctl user list`);
  expect(listed).toEqual({ code: 0, stdout: 'root\n', stderr: '' });
});
