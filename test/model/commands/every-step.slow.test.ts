import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { type DistributionId, distributionProfiles } from '../../../src/model/commands/distributions.ts';
import { type CommandStep, formatStep, type Step } from '../../../src/model/core/step.ts';
import { type CauseId, causeIds } from '../../../src/model/view/cause.ts';
import { causeCases } from '../causes/cases/cases.ts';
import { replayForDistributions } from '../causes/views.ts';
import { listCalledPrograms, programs } from './programs.ts';

type Node = { readonly programs: string; readonly units?: string; readonly paths?: string };

const podLogs = '/var/log/pods/kube-system_etcd-';
const staticPods = { units: 'kubelet', paths: `/etc/kubernetes/ /var/lib/etcd/ ${podLogs}` };
const service = { programs: 'etcdctl', units: 'etcd' };

/** What each distribution adds to a plain Linux host of etcd, according to its documentation and source. */
const nodes: Readonly<Record<DistributionId, Node>> = {
  rke2: {
    programs: 'rke2 kubectl crictl',
    units: 'rke2-server',
    paths: `/var/lib/rancher/rke2/ /etc/rancher/rke2/ ${podLogs}`,
  },
  k3s: { programs: 'k3s', units: 'k3s', paths: '/var/lib/rancher/k3s/server/db /etc/rancher/k3s/' },
  kubeadm: { programs: 'kubeadm kubectl crictl', ...staticPods },
  minikube: { programs: 'kubectl crictl', ...staticPods },
  kind: { programs: 'kubeadm kubectl crictl', ...staticPods },
  'eks-anywhere': { programs: 'kubectl eksctl', ...staticPods },
  k0s: { programs: 'k0s', units: 'k0scontroller', paths: '/var/lib/k0s/etcd' },
  kubespray: { programs: 'etcdctl kubectl', units: 'etcd' },
  'kubespray-events': { programs: 'etcdctl kubectl', units: 'etcd-events' },
  etcdadm: service,
  openshift: {
    programs: 'oc crictl',
    units: 'kubelet',
    paths:
      '/etc/kubernetes/manifests /var/log/pods/openshift-etcd_etcd- /usr/local/bin/quorum-restore.sh /host /usr/local/bin/cluster-backup.sh /home/core/assets/backup',
  },
  microshift: {
    programs: 'oc',
    units: 'microshift-etcd.scope microshift',
    paths: '/var/lib/microshift/resources/kubeadmin/kubeconfig',
  },
  kops: { programs: 'kubectl crictl', paths: '/var/log/pods/kube-system_etcd-manager-main-' },
  talos: { programs: 'talosctl kubectl', paths: '/var/lib/etcd/member/snap/db' },
  'k8s-snap': { programs: 'k8s', units: 'snap.k8s.etcd' },
  microk8s: { programs: 'microk8s', units: 'snap.microk8s.daemon-etcd' },
  process: { programs: 'etcdctl kubectl' },
  systemd: service,
  debian: service,
  'red-hat': service,
  'config-file': { programs: 'etcdctl kubectl' },
  'kube-apiserver': { programs: 'etcdctl kubectl' },
};

const ids = Object.keys(distributionProfiles) as DistributionId[];
const connection = { ca: '/pki/ca.crt', cert: '/pki/client.crt', key: '/pki/client.key' };

const names = ['unknown', ...ids];

/** Names the distributions that print a step, or those that do not if they are fewer. Empty if all print it. */
function formatDistributionLabel(on: readonly string[]): string {
  const others = names.filter((name) => !on.includes(name));
  if (others.length === 0) return '';
  return others.length < on.length ? `[all but ${others.join(' ')}] ` : `[${on.join(' ')}] `;
}

/** A command gets its own line, where `golden-commands.test.ts` finds it. */
const formatEntry = (step: Step): string =>
  typeof step === 'string' ? step : `${step.where ?? 'run'}:\n    ${formatStep({ ...step, where: undefined })}`;

type Printed = { readonly id: CauseId; readonly steps: readonly Step[] };

/** The steps of every cause, by distribution. The key undefined stands for an unknown distribution. */
const printed = new Map([undefined, ...ids].map((id): [DistributionId | undefined, Printed[]] => [id, []]));
for (const id of causeIds) {
  for (const samples of causeCases[id]) {
    const viewOn = replayForDistributions(samples);
    for (const [distribution, causes] of printed)
      for (const { cause, next } of viewOn(distribution, distribution === undefined ? connection : {}).causes)
        if (cause === id) causes.push({ id, steps: next });
  }
}
const isCommand = (step: Step): step is CommandStep => typeof step === 'object';
const listCommands = (id: DistributionId | undefined) =>
  (printed.get(id) ?? []).flatMap(({ steps }) => steps.filter(isCommand));

test('every step for every cause and distribution is listed in a table', async () => {
  const table = causeIds.flatMap((id) => {
    const places = new Map<string, string[]>();
    for (const [distribution = 'unknown', causes] of printed)
      for (const text of new Set(causes.flatMap((one) => (one.id === id ? one.steps.map(formatEntry) : []))))
        places.set(text, [...(places.get(text) ?? []), distribution]);
    const rows = [...places].map(([text, on]) => `  ${formatDistributionLabel(on)}${text}`);
    return [id, ...rows, ''];
  });
  await expect(table.join('\n')).toMatchFileSnapshot('../../goldens/steps.txt');
});

test.each(ids)('commands for %s use only programs, units and paths that exist on its hosts', (id) => {
  const { programs: own, units = '', paths = '' } = nodes[id];
  const isKnown = (program: string) =>
    own.split(' ').includes(program) || (programs[program] !== undefined && !belongsToDistribution.has(program));
  const commands = listCommands(id);
  expect(commands.length).toBeGreaterThan(30);
  for (const { command, where = '' } of commands) {
    if (where.endsWith('on Kubernetes')) continue;
    const unknown = listCalledPrograms(command).filter((program) => !isKnown(program));
    if (!where.includes('with your own etcdctl (')) expect(unknown, command).toEqual([]);
    const called = [...command.matchAll(/(?:systemctl \w+|journalctl -u) ([^\s;]+)/g)].map(([, unit = '']) => unit);
    expect(
      called.filter((unit) => !units.split(' ').includes(unit)),
      command,
    ).toEqual([]);
    const named = [...command.replaceAll(/'[^']*'|--raw \S+/g, '').matchAll(/(?:^|[\s=])(\/\w\S+)/g)].map(
      ([, path = '']) => path,
    );
    expect(named.filter((path) => !paths.split(' ').some((known) => known !== '' && path.startsWith(known)))).toEqual(
      [],
    );
  }
});

test.each(['rke2', 'k3s'] as const)('advice on %s says where a tuning flag is set', (id) => {
  const steps = (printed.get(id) ?? []).flatMap(({ steps }) => steps.map(formatStep));
  const tuning = steps.filter((step) =>
    /--(quota-|heartbeat-|election-|max-|snapshot-count|\w+-compaction)/.test(step),
  );
  expect(tuning.length).toBeGreaterThan(5);
  expect(tuning.filter((step) => !/(etcd|kube-apiserver)-arg/.test(step))).toEqual([]);
});

test.each(['rke2', 'k3s'] as const)('advice on %s does not treat etcd as a standalone service', (id) => {
  const steps = (printed.get(id) ?? []).flatMap(({ steps }) => steps.map(formatStep));
  expect(steps.filter((step) => /ps -o args|etcdutl/.test(step))).toEqual([]);
  // A blocking start does not return until the next server has started.
  const starts = steps.filter((step) => /: systemctl (re)?start/.test(step));
  expect(starts.length).toBeGreaterThan(3);
  expect(starts.filter((step) => !step.includes('--no-block'))).toEqual([]);
});

const belongsToDistribution = new Set(
  'crictl eksctl etcdctl k0s k3s k8s kubeadm kubectl microk8s oc rke2 rke2-killall.sh talosctl'.split(' '),
);

test('every command is valid shell and calls only known programs', () => {
  const commands = new Set([undefined, ...ids].flatMap((id) => listCommands(id).map(({ command }) => command)));
  expect(commands.size).toBeGreaterThan(150);
  for (const command of commands)
    expect(
      listCalledPrograms(command).filter((name) => !(name in programs)),
      command,
    ).toEqual([]);
  const all = [...commands].map((command) => `:; ${command}`).join('\n');
  expect(() => execFileSync('sh', ['-n'], { input: all })).not.toThrow();
});
