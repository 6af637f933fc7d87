// @module-tag safety

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { makeMember, makeSample } from '../../../lab/samples/samples.ts';
import { type EtcdVersion, filterTestable, resolveEtcdBinary } from '../../../lab/servers/binaries.ts';
import { parseMetrics } from '../../../src/etcd/metrics/parse-metrics.ts';
import { collectedFamilies } from '../../../src/model/metrics/registry.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { evaluateConditions } from '../../../src/model/releases/conditions.ts';
import { isFlagAccepted, versionedFlags } from '../../../src/model/releases/etcd-flags.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-upgrade-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** Flags that the upgrade advice mentions, and the error with which etcd refuses to start. */
test.for<[EtcdVersion, string, RegExp]>([
  ['3.5', '--debug', /flag provided but not defined/],
  ['3.5', '--log-output=stderr', /flag provided but not defined/],
  ['3.5', '--log-package-levels=raft=INFO', /flag provided but not defined/],
  ['3.5', '--logger=capnslog', /capnslog is removed/],
  ['3.6', '--enable-v2=false', /flag provided but not defined/],
  ['3.6', '--v2-deprecation=not-yet', /invalid value/],
  ['3.6', '--feature-gates=PriorityRequest=true', /unrecognized feature gate/],
  ['3.6', '--proxy=off', /flag provided but not defined/],
  ['3.7', '--experimental-initial-corrupt-check', /flag provided but not defined/],
  ['3.7', '--experimental-compact-hash-check-time=1m', /flag provided but not defined/],
])('etcd %s does not start with %s', async ([version, flag, says], { skip }) => {
  if (filterTestable(version).length === 0) skip(`no etcd ${version} is here`);
  const binary = await resolveEtcdBinary(version);
  const anyPort = 'http://127.0.0.1:0';
  const listens = ['client', 'peer'].map((who) => `--listen-${who}-urls=${anyPort}`);
  const flags = ['--data-dir', join(directory, 'data'), ...listens, `--advertise-client-urls=${anyPort}`, flag];
  const { status, stderr, stdout } = spawnSync(binary.etcd, flags, { encoding: 'utf8', timeout: 20_000 });
  expect(status).toBeGreaterThan(0);
  expect(stderr + stdout).toMatch(says);
});

test('the flag table agrees with the binaries', async () => {
  const binaries = await Promise.all(filterTestable('3.4', '3.5', '3.6', '3.7').map(resolveEtcdBinary));
  const names = versionedFlags.filter((flag) => !flag.includes('='));
  const documented = binaries.map(({ etcd }) => {
    const { stdout, stderr } = spawnSync(etcd, ['--help'], { encoding: 'utf8' });
    return [...(stdout + stderr).matchAll(/^\s+--([a-z][a-z\d-]+)/gm)].map((match) => match[1] ?? '');
  });
  const candidates = [...new Set([...names, ...documented.flat()])];
  // The help omits some flags and lists others that do not exist, so the test tries those that it leaves in doubt.
  const doubtful = candidates.filter(
    (flag) => names.includes(flag) || !documented.every((list) => list.includes(flag)),
  );
  expect(doubtful.length).toBeGreaterThan(50);
  for (const flag of doubtful) {
    const accepted = binaries.map(({ etcd, version }, index) => {
      const isDocumented = documented[index]?.includes(flag);
      if (names.includes(flag) && isDocumented === isFlagAccepted(flag, version)) return isDocumented;
      return !spawnSync(etcd, ['--version', `--${flag}=1`], { encoding: 'utf8' }).stderr.includes('not defined');
    });
    if (names.includes(flag) || accepted.includes(true))
      expect.soft(accepted, flag).toEqual(binaries.map(({ version }) => isFlagAccepted(flag, version)));
  }
});

test.for<EtcdVersion>(['3.4', '3.5', '3.6', '3.7'])('etcd %s shows whether it has users', async (version, { skip }) => {
  if (filterTestable(version).length === 0) skip(`no etcd ${version} is here`);
  for (const auth of [undefined, { password: 'secret' }]) {
    const cluster = await startCluster({ members: 1, version, ...(auth && { auth }) });
    try {
      const page = Buffer.from(await (await fetch(`${cluster.endpoints[0]}/metrics`)).arrayBuffer());
      const sample = makeSample({ seconds: 0, members: { a: {} } });
      const metrics = {
        from: 'x',
        seconds: 0,
        bytes: page.length,
        mono: sample.mono,
        set: parseMetrics(page, collectedFamilies),
      };
      const members = [{ ...makeMember('a', {}, sample.mono), metrics }];
      const view = createMonitor({ windowSeconds: 60 }).push({ ...sample, members });
      expect(evaluateConditions(view)).toMatchObject({ users: auth !== undefined, single: true, several: false });
    } finally {
      await cluster.stop();
    }
  }
});
