import { expect, test } from 'vitest';
import type { DistributionId } from '../../../src/model/commands/distributions.ts';
import { formatStep } from '../../../src/model/core/step.ts';
import type { StatusSample } from '../../../src/model/sample/sample.ts';
import { viewAfter } from './views.ts';

/** a and b have told revision 500 and are gone; c is left. */
function lostWith(left: Partial<StatusSample>, distribution?: DistributionId) {
  const before = { status: { revision: 500n } };
  const c = { status: { revision: 500n, ...left, leaderId: undefined } };
  const plans = (at: number) => (at < 10 ? { a: before, b: before } : ({ a: 'down', b: 'down', c } as const));
  const [cause = expect.fail()] = viewAfter(30, plans, undefined, { distribution }).causes;
  return {
    first: cause.do.map(formatStep)[0],
    second: cause.do.map(formatStep)[1],
    all: cause.next.map(formatStep).join('\n'),
  };
}

test('the first step is the fix, and the second saves the remaining data', () => {
  expect(lostWith({}).first).toBe('Start etcd on a or b to restore quorum');
  expect(lostWith({}).second).toBe('Back up c now with etcdoc snapshot: it still has all its data');
  expect(lostWith({ revision: 470n }).second).toMatch(/^Back up c now.*all but the last 30 revisions$/);
});

test.each([
  ['3.4.23', 'etcdctl', false],
  ['3.4.28', 'etcdctl', true],
  ['3.5.9', 'etcdutl', false],
  ['3.6.0', 'etcdutl', true],
])('on %s the restore is by %s, with a higher revision: %s', (version, tool, bumps) => {
  const { all } = lostWith({ version });
  expect(all).toContain(`${tool} snapshot restore`);
  expect([all.includes('--mark-compacted'), all.includes('Restart its clients')]).toEqual([bumps, !bumps]);
});

test.each<[DistributionId, readonly string[]]>([
  ['rke2', ['on c: etcdoc snapshot', 'only if', 'systemctl stop', '--cluster-reset', 'systemctl start', 'mv ']],
  ['k3s', ['on c: etcdoc snapshot', 'only if', 'k3s server --cluster-reset', 'mv /var/lib/rancher/k3s/server/db ']],
  ['talos', ['etcd snapshot', 'only if', 'etcdoc inspect', 'EPHEMERAL', '--recover-from']],
  ['openshift', ['on c: etcdoc snapshot', 'only if', 'quorum-restore.sh']],
  ['k0s', ['on c: etcdoc snapshot', 'only if', 'k0s backup', 'k0s stop', 'k0s restore', 'k0s token']],
])('%s has its own procedure, in order', (distribution, parts) => {
  const { all } = lostWith({}, distribution);
  expect(all).toMatch(new RegExp(parts.join('.*'), 's'));
  expect(all).not.toContain('snapshot restore');
});
