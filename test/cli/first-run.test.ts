import { expect, test } from 'vitest';
import { makePage, makeSample } from '../../lab/samples/samples.ts';
import { discoverIfNeeded } from '../../src/cli/options/discovery.ts';
import { readSettings } from '../../src/cli/options/read-settings.ts';
import { connectionKeys } from '../../src/cli/options/settings.ts';
import type { ClusterSample, SampleError } from '../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../src/model/summary/diagnosis.ts';
import { assessCluster } from '../../src/model/summary/verdict.ts';
import { formatCheckReport } from '../../src/report/check-text.ts';
import { makeView } from '../model/causes/views.ts';
import { makeTempDirectory } from '../tools/diagnostics/log-files.ts';

const closed: SampleError = { kind: 'refused', code: 'port-closed', text: 'refused' };
const needsTls: SampleError = { kind: 'reset', code: 'maybe-tls', text: 'requires TLS' };

/** With `series`, the default metrics page responds. */
const observe = (extra: Partial<ClusterSample>, error: SampleError, series?: Record<string, number>) =>
  makeView(
    [0, 10, 20].map((seconds) => ({
      ...makeSample({ seconds, members: series ? { a: { status: false, page: makePage(seconds, series) } } : {} }),
      clusterId: undefined,
      endpoints: [{ endpoint: 'http://127.0.0.1:2379', error }],
      ...extra,
    })),
  );

test.each([
  ['etc/hostname', true],
  ['var/lib/etcd/member/snap/db', false],
  ['etc/kubernetes/pki/etcd/ca.crt', false],
  ['var/lib/rancher/rke2/server/token', false],
])('a host with only %s has no etcd: %s', async (path, isEtcdAbsent) => {
  const hostRoot = makeTempDirectory({ [path]: 'x' });
  expect(await discoverIfNeeded(readSettings(connectionKeys, { hostRoot }, {}, undefined))).toMatchObject({
    isEtcdAbsent,
  });
});

test('a host without etcd is not an outage', () => {
  const view = observe({ isEtcdAbsent: true }, closed);
  const report = formatCheckReport(view, { failOn: 'critical' });
  expect(report).toMatch(/^UNKNOWN: No etcd was found.*--endpoints.*--kubeconfig.*etcdoc demo/s);
  expect(report).not.toMatch(/rescue|snapshot|CRIT/);
  expect([getDiagnosis(view).badge.color, assessCluster(view).exitCode]).toEqual(['gray', 3]);
  expect(getDiagnosis(observe({}, closed)).badge.color).toBe('red');
});

test.each<[string, SampleError, Record<string, number> | undefined, RegExp]>([
  ['quiet metrics', needsTls, {}, /^UNKNOWN gray Only this host's member/],
  ['a warning', needsTls, { process_open_fds: 85, process_max_fds: 100 }, /^UNKNOWN gray .*descriptors/],
  ['no leader', needsTls, { etcd_server_has_leader: 0 }, /leader/],
  ['no metrics', needsTls, undefined, /^NO ANSWER gray This etcd requires TLS/],
  ['a stopped etcd', closed, undefined, /^NO ANSWER red/],
])('without root and with %s, line 2 says to run as root', (_, error, series, firstLine) => {
  const view = observe({ fallbackReason: 'run as root' }, error, series);
  const { badge, headline, effect } = getDiagnosis(view);
  expect(`${badge.label} ${badge.color} ${headline}`).toMatch(firstLine);
  expect(effect).toMatch(/^Run as root\./);
  expect(assessCluster(view).exitCode).not.toBe(0);
});
