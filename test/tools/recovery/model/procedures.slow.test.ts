import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type DistributionId, distributionProfiles } from '../../../../src/model/commands/distributions.ts';
import { createStage } from '../../../../src/tools/recovery/model/guide.ts';
import { chainCommands, runIfExists, sh } from '../../../../src/tools/recovery/model/steps/shell.ts';
import { formatGuideText } from '../../../../src/tools/recovery/report/rescue-guide.ts';
import {
  host as defaultHost,
  listPendingCommands,
  makeDataDir,
  makeViewWith,
  planMember,
  planQuorum,
} from './evidence.ts';

const dataDirs: Partial<Record<DistributionId, string>> = {
  rke2: '/var/lib/rancher/rke2/server/db/etcd',
  k3s: '/data/k3s/server/db/etcd',
  k0s: '/var/lib/k0s/etcd',
};

function planAll(distribution: DistributionId, isProvisioned = false) {
  const dataDir = dataDirs[distribution] ?? '/var/lib/etcd';
  const config = `/etc/rancher/${distribution}/config.yaml`;
  const rancher = { config, binDir: '/usr/local/bin/', hasUnitSettings: distribution === 'k3s', isProvisioned };
  const host = {
    ...defaultHost,
    dataDir,
    clusterSettings: { kind: 'variable', file: '/etc/default/etcd' } as const,
    rancher,
  };
  const setup = { distribution, host, connection: { dataDir } };
  const status = { leaderId: undefined, raftIndex: 100n, revision: 100n };
  const view = makeViewWith({ a: { status }, b: 'down', c: 'down' });
  const files = { local: makeDataDir('a', 100, { path: dataDir }) };
  return {
    'quorum, survivor running': planQuorum(files, { ...setup, view }),
    'quorum, survivor stopped': planQuorum(files, setup),
    member: planMember({ c: 'down' }, setup),
    'member --new-host': planMember({ c: 'down' }, { ...setup, isNewHost: true }),
  };
}

test.each(['systemd', 'kubeadm', 'rke2', 'k3s', 'talos', 'openshift', 'k0s'] as const)(
  'the steps on %s',
  async (id) => {
    const texts = Object.entries(planAll(id)).map(
      ([name, guide]) => `=== rescue ${name}\n${formatGuideText(guide, true)}`,
    );
    await expect(texts.join('\n')).toMatchFileSnapshot(`../../../goldens/rescue/${id}.txt`);
  },
);

test('every command on every distribution is valid shell and deletes no file', () => {
  const guides = Object.keys(distributionProfiles).flatMap((id) => Object.values(planAll(id as DistributionId)));
  expect(new Set(guides.map(({ result }) => result))).toEqual(new Set(['planned']));
  const script = guides.flatMap(listPendingCommands).join('\n');
  execFileSync('sh', ['-n'], { input: script });
  expect(script).not.toMatch(/\brm (?!-rf \S+\.part )|undefined/);
});

test('a cluster that Rancher provisioned is left to Rancher', () =>
  expect(Object.values(planAll('rke2', true)).flatMap(listPendingCommands).join()).not.toMatch(
    /cluster-reset|killall|delete/,
  ));

test('a command passes any value unchanged after it was wrapped for the terminal', async () => {
  const unit = fc.constantFrom(...' \'"\\$`;#*x', ' && ', '; then ', '$(echo x)', 'a-long-word-that-fills-the-line');
  const property = fc.property(fc.array(fc.string({ unit }), { minLength: 1 }), (values) => {
    const command = chainCommands(...values.map((value) => runIfExists('/', sh`printf '%s\\n' ${value}`)));
    const text = formatGuideText(
      { result: 'planned', headline: '', stages: [createStage('copy', '', [{ command }])] },
      true,
    );
    const input = text.slice(text.indexOf('{ ['));
    expect(execFileSync('sh', { input, encoding: 'utf8' })).toBe(values.map((value) => `${value}\n`).join(''));
  });
  await fc.assert(property, { numRuns: 50 });
});
