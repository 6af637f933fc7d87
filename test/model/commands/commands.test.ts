import { globSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { createCommands } from '../../../src/model/commands/commands.ts';
import { type ConnectionSettings, insertExportsStep } from '../../../src/model/commands/etcdctl.ts';
import { formatStep, type Step, toShortStep } from '../../../src/model/core/step.ts';
import type { MemberView } from '../../../src/model/view/view.ts';
import { diagnosticEntries } from '../../../src/tools/diagnostics/diagnostics.ts';
import { toStepTexts } from '../steps.ts';

const makeMember = (label: string, endpoint: string, more = {}) =>
  ({ label, sample: { endpoint }, ...more }) as MemberView;
const one = makeMember('cp-1', 'https://10.0.0.11:2379');
const voters = ['cp-1', 'cp-2', 'cp-3'].map((label, at) =>
  makeMember(label, `https://10.0.0.1${at + 1}:2379`, { id: `${at}b`, role: at === 1 ? 'leader' : 'follower' }),
);
const voterView = { members: voters, revision: 5001n, compactRevision: 5000 };

const pki = { ca: '/pki/ca.crt', cert: '/pki/client.crt', key: '/pki/client.key' };
const files = 'ETCDCTL_CACERT=/pki/ca.crt ETCDCTL_CERT=/pki/client.crt ETCDCTL_KEY=/pki/client.key';
const at = 'ETCDCTL_ENDPOINTS=https://10.0.0.11:2379';
const listManualSteps = (step: Step) => (typeof step === 'object' ? toStepTexts(step.byHand) : []);

describe('a command', () => {
  const { etcdctl, etcdoc } = createCommands(undefined, { ...pki, user: 'root' }, { members: [one] });

  test('for etcdctl notes when etcdctl cannot read the TLS files as they are', () => {
    const step = createCommands(undefined, { ...pki, needsTlsConversion: true }, { members: [one] }).etcdctl(
      one,
      'member list',
    );
    expect(formatStep(step)).toContain('with ASCII copies of the TLS files (see etcdoc env)');
  });

  test('names the user and never a password', () => {
    // If etcdctl prompted for the password, the typing time would count toward its timeout.
    const { command } = etcdctl(one, 'member list');
    expect(command).toMatch(/^password=\$\{ETCDCTL_PASSWORD:-.*\}; ETCDCTL_ENDPOINTS=/);
    expect(command).toContain(`; ${at} ${files} ETCDCTL_USER=root ETCDCTL_PASSWORD="$password" etcdctl member list`);
    expect(createCommands('kubeadm', { user: 'root' }).etcdctl(one, 'member list').command).toMatch(/^crictl /);
    expect(etcdoc('diagnose network').command).toBe(`${at} ${files} ETCDCTL_USER=root etcdoc diagnose network`);
  });

  test('for etcdoc reproduces the discovery result', () => {
    expect(createCommands('rke2', pki).etcdoc('diagnose network')).toMatchObject({
      command: 'etcdoc diagnose network',
    });
  });

  test('for a guide has its connection in flags, and avoids the member to replace', () => {
    expect(createCommands(undefined, { ca: pki.ca }, voterView).rescueMember('if', 'cp-2').disruptive.command).toBe(
      'etcdoc rescue member cp-2 --endpoints=https://10.0.0.13:2379 --cacert=/pki/ca.crt',
    );
    expect(
      createCommands(undefined, { endpoints: ['https://a:2379'], insecureSkipVerify: true }).rescueQuorum('if').command,
    ).toBe('etcdoc rescue quorum --endpoints=https://a:2379 --insecure-skip-tls-verify');
  });

  test('has no certificates for a cluster without TLS', () => {
    const open = makeMember('cp-1', 'http://10.0.0.11:2379');
    expect(createCommands(undefined, pki).etcdctl(open, 'member list').command).toBe(
      'ETCDCTL_ENDPOINTS=http://10.0.0.11:2379 etcdctl member list',
    );
  });

  test('quotes untrusted input', () => {
    const odd = createCommands(undefined, { ca: "/it's here/ca.crt" });
    expect(odd.etcdctl(makeMember('x', 'https://[fd00::2]:2379'), 'member remove', '1; reboot').command).toBe(
      `ETCDCTL_ENDPOINTS='https://[fd00::2]:2379' ETCDCTL_CACERT='/it'\\''s here/ca.crt' etcdctl member remove '1; reboot'`,
    );
    const hostile = makeMember('x; reboot', 'https://10.0.0.11:2379', { id: '1' });
    expect(createCommands('openshift').etcdctl(hostile, 'member list').command).toMatch(/ etcd-NODE -c etcdctl /);
    expect(createCommands('rke2').moveLeader(hostile).command).toBe("etcdoc move-leader 'x; reboot'");
  });

  test("never uses a metrics URL as an endpoint, and runs etcdctl on that URL's host", () => {
    const page = makeMember('8e9e05c5', 'http://10.0.0.11:2381/metrics');
    const formatText = (of: MemberView, members: readonly MemberView[] = []) =>
      formatStep(createCommands(undefined, {}, { members }).etcdctl(of, 'alarm disarm'));
    expect(formatText(page)).toBe('on 10.0.0.11: etcdctl alarm disarm');
    expect(formatText(makeMember('8e9e05c5', 'http://127.0.0.1:2381/metrics'))).toBe('etcdctl alarm disarm');
    const beside = [12379, 22379].map((port) => makeMember(`${port}`, `http://127.0.0.1:${port}/metrics`));
    expect(formatText(beside[0] as MemberView, beside)).toBe(
      'ETCDCTL_ENDPOINTS=ENDPOINT etcdctl alarm disarm  # replace ENDPOINT with the client URL of the member',
    );
  });
});

describe('manual steps', () => {
  const listDefragSteps = (...given: Parameters<typeof createCommands>) =>
    listManualSteps(createCommands(...given).defrag('why'));

  test('the leader is defragmented last, and nothing is compacted', () => {
    const long = 'ETCDCTL_COMMAND_TIMEOUT=10m';
    expect(listDefragSteps(undefined, {}, voterView)).toEqual([
      `ETCDCTL_ENDPOINTS=https://10.0.0.11:2379,https://10.0.0.13:2379,https://10.0.0.12:2379 ${long} etcdctl defrag`,
    ]);
    expect(listDefragSteps('talos', {}, voterView)).toEqual([
      'talosctl -n 10.0.0.11 etcd defrag',
      'talosctl -n 10.0.0.13 etcd defrag',
      'talosctl -n 10.0.0.12 etcd defrag',
    ]);
  });

  test('never use an already compacted revision', () => {
    const { compact } = createCommands(undefined, {}, { members: voters, revision: 5000n, compactRevision: 5000 });
    expect(listManualSteps(compact('why'))).toEqual([]);
  });

  test('a loopback address does not choose a node for talosctl', () => {
    const local = makeMember('cp-1', 'https://127.0.0.1:2379');
    expect(createCommands('talos').processStatus(local).command).toBe('talosctl -n NODE service etcd');
    const sample = { endpoint: 'https://127.0.0.1:2379', peerUrls: ['https://10.0.0.11:2380'] };
    expect(createCommands('talos').processStatus({ label: 'cp-1', sample }).command).toBe(
      'talosctl -n 10.0.0.11 service etcd',
    );
  });

  test('use the discovered directories', () => {
    const minikube = createCommands('minikube', { ca: '/var/lib/minikube/certs/etcd/ca.crt' }).etcdctl(
      one,
      'member list',
    );
    expect(minikube.command).toContain(' --cert=/var/lib/minikube/certs/etcd/server.crt ');
    const moved = createCommands('rke2', { dataDir: '/data/rke2/server/db/etcd' }).kubectl('get nodes');
    expect(moved.command).toMatch(/^\/data\/rke2\/bin\/kubectl /);
  });
});

describe('the exports for short commands', () => {
  const getExports = (reach: ConnectionSettings, members = voters) =>
    createCommands(undefined, reach, { members }).exports;

  test('are printed unless the shell has all voters already', () => {
    expect(getExports({ envFlags: "--cacert '/my files/ca.crt'" })).toBe(
      `eval "$(etcdoc env --cacert '/my files/ca.crt')"`,
    );
    // With one endpoint, etcdctl would defragment only one member and could not move the leader.
    expect(getExports({ exportedEndpoints: 1 })).toBe('eval "$(etcdoc env)"');
    expect(getExports({ exportedEndpoints: 3 })).toBeUndefined();
    // etcdctl would wait for the extra endpoint, which is unreachable.
    expect(getExports({ exportedEndpoints: 4 })).toBe('eval "$(etcdoc env)"');
    for (const id of ['kubeadm', 'openshift', 'talos'] as const) expect(createCommands(id).exports).toBeUndefined();
  });

  test('use another member if the configured one is down', () => {
    const [first, ...others] = voters;
    if (first === undefined) throw new Error('no voter');
    const down = { ...first, access: 'down' } as MemberView;
    const given = { ...pki, endpoints: [first.sample.endpoint], envFlags: `--endpoints ${first.sample.endpoint}` };
    expect(getExports(given)).toBe(`eval "$(etcdoc env ${given.envFlags})"`);
    expect(getExports(given, [down])).toBe(`eval "$(etcdoc env ${given.envFlags})"`);
    expect(getExports(given, [down, ...others])).toBe(
      `eval "$(etcdoc env --endpoints https://10.0.0.12:2379 --cacert=${pki.ca} --cert=${pki.cert} --key=${pki.key})"`,
    );
  });

  test('precede the first command that needs them', () => {
    const envFlags = '--cacert /pki/ca.crt --cert /pki/client.crt --key /pki/client.key';
    const { rescue, logs, exports } = createCommands(undefined, { ...pki, envFlags }, voterView);
    const { steps, index: place } = insertExportsStep([logs(one), rescue('why')], exports);
    expect(place).toBe(1);
    expect(toStepTexts(steps.map(toShortStep)).slice(1)).toEqual([
      `eval "$(etcdoc env ${envFlags})"  # once per shell`,
      'etcdoc rescue nospace  # why',
    ]);
    // No exports are needed: a few flags fit on the command line, and etcdoc repeats its own discovery.
    const few = createCommands(undefined, { ...pki, envFlags: '--cacert /pki/ca.crt' }, voterView).rescue('why');
    expect(insertExportsStep([few], exports).index).toBe(-1);
    expect(few.short).toBe('etcdoc rescue nospace --cacert /pki/ca.crt');
    for (const id of ['k3s', undefined] as const)
      expect(insertExportsStep([createCommands(id, pki, voterView).rescue('why')], exports).index).toBe(-1);
  });
});

test('every suggested diagnostic exists', () => {
  const sources = globSync('src/**/model/**/*.ts');
  const recommended = sources.flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(/\bdiagnose ([a-z]+(?:-[a-z]+)*)/g)].map(([, id]) => id),
  );
  expect(recommended.length).toBeGreaterThan(3);
  for (const id of recommended) expect(diagnosticEntries.map((entry) => entry.id)).toContain(id);
});
