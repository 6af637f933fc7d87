import { expect, test } from 'vitest';
import { makePage, sampleCluster } from '../../lab/samples/samples.ts';
import type { DistributionId } from '../../src/model/commands/distributions.ts';
import { addUpgradeAdvice } from '../../src/model/maintenance/upgrade-advice.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import { wrapStep } from '../../src/report/text-layout.ts';

/** Releases that get different advice: the first and last patch of each minor release, and some in between. */
const versions = [
  '3.4.23',
  '3.4.45',
  '3.5.6',
  '3.5.16',
  '3.5.26',
  '3.5.37',
  '3.6.0',
  '3.6.11',
  '3.6.18',
  '3.7.0',
  '3.7.5',
];

/** Clusters that expose different amounts of information. */
const clusters: Readonly<Record<string, { page: ReturnType<typeof makePage>; by?: DistributionId }>> = {
  'of which little is known': { page: makePage(0) },
  'with authentication and leases': {
    page: makePage(0, {
      etcd_debugging_auth_revision: 9,
      etcd_debugging_lease_granted_total: 1,
      etcd_debugging_lease_renewed_total: 1,
    }),
  },
  'of RKE2': {
    by: 'rke2',
    page: makePage(0, {
      etcd_debugging_auth_revision: 1,
      etcd_debugging_lease_granted_total: 1,
      etcd_debugging_lease_renewed_total: 0,
    }),
  },
};

test('check output for each release and its upgrade path', async () => {
  const parts = Object.entries(clusters).flatMap(([name, { page, by }]) =>
    versions.map((version) => {
      const plan = { status: { version }, page };
      const view = createMonitor({ windowSeconds: 60 }).push(sampleCluster(0, { a: plan, b: plan, c: plan }));
      const advice = addUpgradeAdvice(view, { distribution: by }).findings.slice(view.findings.length);
      const lines = advice.map(({ text, remedy }) => wrapStep(text, '  ') + wrapStep(remedy, '    do: '));
      return `${version}, a cluster ${name}:\n${lines.join('') || '  nothing\n'}`;
    }),
  );
  await expect(parts.join('\n')).toMatchFileSnapshot('../goldens/report/upgrade-advice.txt');
});
