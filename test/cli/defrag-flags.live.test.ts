// @module-tag safety

import { expect, test } from 'vitest';
import { runProgram } from '../../lab/program/program.ts';
import { readDefragSettings } from '../../src/cli/options/defrag-settings.ts';

test.each([
  [['--defrag-rule', 'dbSize > 1 && dbFoo > 2'], /--defrag-rule: dbSize > 1 && >>> dbFoo > 2: unknown variable dbFoo/],
  [['--defrag-rule', 'dbSize + 1'], /--defrag-rule: >>> dbSize \+ 1: the rule is a number: compare it/],
  [['--defrag-rule', '(dbSize > 1'], /--defrag-rule: >>> \(dbSize > 1: this \( is not closed/],
  [
    ['--cluster', '--skip-healthcheck-cluster-endpoints'],
    /--skip-healthcheck-cluster-endpoints: --cluster checks all members/,
  ],
  [['--skip-healthcheck-cluster-endpoints'], /no endpoints were given: add --endpoints/],
  [['--data-dir', '/tmp'], /--data-dir: offline defragmentation is not supported: stop etcd and use etcdutl/],
  [['--auto-disalarm', '--disalarm-threshold', '1'], /--disalarm-threshold: invalid ratio "1"/],
  [['--etcd-storage-quota-bytes', '0'], /--etcd-storage-quota-bytes: invalid size "0"/],
  [['--wait-between-defrags', '10'], /--wait-between-defrags: invalid duration "10"/],
  [['--compaction=maybe'], /--compaction: invalid boolean "maybe"/],
])('defrag %j fails with a one-line error before any request', async (flags, says) => {
  const { code, stdout, stderr } = await runProgram(['defrag', ...flags]);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  expect(stderr).toMatch(/^etcdoc: .*\n$/);
  expect(stderr).toMatch(says);
});

test('flags override etcd-defrag variables, which override defaults', () => {
  const env = { ETCD_DEFRAG_MOVE_LEADER: 'true', ETCD_DEFRAG_WAIT_BETWEEN_DEFRAGS: '1m', ETCD_DEFRAG_CLUSTER: '' };
  expect(readDefragSettings({}, env)).toMatchObject({
    moveLeader: true,
    waitBetweenDefrags: 60_000,
    cluster: false,
    compaction: false,
  });
  expect(readDefragSettings({ moveLeader: 'false', waitBetweenDefrags: '0s' }, env)).toMatchObject({
    moveLeader: false,
    waitBetweenDefrags: 0,
  });
});
