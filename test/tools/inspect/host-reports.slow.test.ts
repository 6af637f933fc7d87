import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { makeRoutineLine, makeStartupLines, makeTempDirectory, toLogTime } from '../diagnostics/log-files.ts';
import { inspect } from './inspect-paths.ts';

// All lines are composed after the wording of each program.

const journal = (seconds: number, text: string, host = 'cp-1') => `${toLogTime(seconds)} ${host} ${text.trimEnd()}\n`;
/** Ends at `end` seconds, and is too long to be an excerpt. */
const etcdLog = (end = 0, host = 'cp-1') =>
  Array.from({ length: 25 }, (_, i) => end - (24 - i) * 60)
    .map((seconds) => journal(seconds, `etcd[640]: ${makeRoutineLine(seconds)}`, host))
    .join('');
const rke2 = (level: string, text: string) => `rke2[8]: level=${level} msg=${JSON.stringify(text)}`;
const talos = (seconds: number, text: string) =>
  `192.0.2.1: user: warning: [${toLogTime(seconds)}]: [talos] service[etcd](Running): Health check ${text}\n`;

async function assess(...texts: string[]): Promise<string> {
  const files = Object.fromEntries(texts.map((text, index) => [`file${index}.txt`, `${text}\n`]));
  const { level, headline } = await inspect(makeTempDirectory(files));
  return `${level} ${headline}`;
}

const hungTask = 'task etcd:640 blocked for more than 120 seconds';
const denial = 'avc: denied { write } for pid=640 comm="etcd" name="wal" permissive=';
const kernelFailures = [
  `INFO: ${hungTask}`,
  'EXT4-fs error (device sdb1): ext4_journal_check_start:84: comm etcd: Detected aborted journal',
  'etcd invoked oom-killer: gfp_mask=0xcc0(GFP_KERNEL), order=0',
  'etcd[640]: segfault at 0 ip 46d1a3 sp 7ffc error 4 in etcd[400000+b00000]',
  'traps: etcd[640] general protection fault ip:46d1a3',
  'watchdog: BUG: soft lockup - CPU#1 stuck for 22s! [etcd:640]',
  `audit: type=1400 ${denial}0`,
  'audit: type=1400 apparmor="DENIED" operation="open" name="/data/member" pid=640 comm="etcd"',
];
const backOff = (pod: string) => `kubelet[9]: "Error syncing pod, skipping" err="CrashLoopBackOff" pod="${pod}"`;
const failures = [
  ...kernelFailures.map((text) => `kernel: ${text}`),
  'kernel: BUG: a message of a future release, task etcd:640',
  `audit[640]: AVC ${denial}0`,
  'systemd[1]: Dependency failed for etcd.service - etcd',
  'systemd[1]: Failed to start Etcd Server.',
  'setroubleshoot[9]: SELinux is preventing /usr/bin/etcd from write access on the directory wal.',
  'audit[1]: SERVICE_STOP pid=1 msg=unit=etcd comm="systemd" terminal=? res=failed',
  'kubelet[9]: "Unable to do something new" pod="kube-system/etcd-cp-1"',
  'systemd[1]: Stopped etcd key-value store.',
  'systemd[1]: etcd.service: Failed to spawn executor: Cannot allocate memory',
  'systemd-coredump[9]: Process 640 (etcd) of user 0 dumped core',
  backOff('kube-system/etcd-cp-1'),
  'kubelet[9]: "Probe failed" probeType="Liveness" pod="kube-system/etcd-cp-1" output="statuscode: 503"',
  'kubelet[9]: "SyncLoop (probe)" probe="liveness" status="unhealthy" pod="kube-system/etcd-cp-1"',
  'kubelet[9]: "SyncLoop REMOVE" source="file" pods=["kube-system/etcd-cp-1"]',
  'kernel: MCE: Killing etcd:640 due to hardware memory corruption fault at 7f1c2',
  'kernel: cgroup: fork rejected by pids controller in /system.slice/etcd.service',
  'supervisord[9]: gave up: etcd entered FATAL state, too many start retries too quickly',
  'containerd[9]: PullImage "registry.example/etcd:3.6.4-0" failed: not found',
];
const routine = [
  `kernel: audit: type=1400 ${denial}1`,
  'kernel: audit: type=1400 apparmor="ALLOWED" operation="open" comm="etcd" denied_mask="r"',
  'kernel: audit: type=1400 apparmor="DENIED" name="/proc/sys/net/core/somaxconn" comm="etcd"',
  'kernel: audit: type=1300 syscall=257 success=yes comm="etcd" exe="/usr/bin/etcd"',
  'kernel: [    640]     0   640  2803 1200 3112 0 -997 etcd',
  'kernel: etcd (640): /proc/640/oom_adj is deprecated',
  'kernel: BTRFS: device label etcd devid 1',
  'kernel: etcdctl[7]: segfault at 0',
  'kernel: I/O error, dev fd0, sector 0',
  'systemd[1]: Failed to start etcd-backup.service - Back up etcd.',
  'systemd[1]: Failed to start etcd backup.',
  'systemd[1]: etcd.service: Failed to reset devices.list: Operation not permitted',
  'kubelet[9]: "Failed creating a mirror pod for" err="already exists" pod="kube-system/etcd-cp-1"',
  'kubelet[9]: "Failed to get status for pod" pod="kube-system/etcd-cp-1" err="connection refused"',
  ...['shop/etcd-0', 'kube-system/etcd-backup-1', 'kube-system/kube-apiserver-etcd-1'].map(backOff),
  'systemd[1]: Stopped Daily backup for etcd.',
  'audit[1]: SERVICE_START pid=1 msg=unit=etcd comm="systemd" terminal=? res=success',
  'systemd[1]: Starting etcd.service - etcd key-value store...',
  'systemd[1]: /etc/systemd/system/etcd.service:9: Standard output type syslog is obsolete',
  'systemd[1]: Configuration file /etc/systemd/system/etcd.service is marked executable.',
  'systemd[1]: etcd-backup.service: Consumed 2.1s CPU time.',
  'systemd[1]: Finished Snapshot of etcd.',
  'kernel: audit: type=1400 apparmor="DENIED" name="/var/lib/etcd/" comm="du"',
  'kubelet[9]: "SyncLoop (probe)" probe="readiness" status="ready" pod="kube-system/etcd-cp-1"',
  'kernel: audit: type=1302 item=0 name="/var/lib/etcd/member/wal/0.tmp" nametype=CREATE',
  'kernel: xfs filesystem being remounted at /run/systemd/unit-root/var/lib/etcd supports timestamps until 2038',
  'sshd[9]: Failed password for invalid user etcd',
];

test.each(failures)('a failure is quoted unless etcd outlived it: %s', (failure) =>
  fc.assert(
    fc.property(fc.integer({ min: 10, max: 9000 }), fc.subarray(routine), fc.nat(2), async (gap, noise, layout) => {
      const assessAt = (seconds: number) => {
        const host = journal(seconds, failure) + noise.map((text) => journal(gap, text)).join('');
        return assess(...([[etcdLog() + host], [host + etcdLog()]][layout] ?? [host, etcdLog()]));
      };
      const after = await assessAt(gap);
      expect(after).toMatch(/^warning/);
      expect(after).toContain(failure.slice(-20, -1));
      expect(await assessAt(-gap)).toMatch(/^ok/);
    }),
    { numRuns: 4 },
  ),
);

test.each(routine)('a routine line is OK: %s', async (text) => {
  expect(await assess(etcdLog() + journal(60, text))).toMatch(/^ok/);
});

test.each([
  'systemd[1]: etcd.service: A message of a future release.',
  'systemd[1]: etcd.service holdoff time over, scheduling restart.',
  'systemd[1]: Unmounting /var/lib/etcd...',
  'systemd[1]: Condition check resulted in etcd key-value store being skipped.',
  "monit[9]: 'etcd' process is not running",
  'kernel: Memory cgroup stats for /system.slice/etcd.service:',
])('a later line without a failure word still rules out OK: %s', async (text) => {
  for (const seconds of [60, 9000]) {
    const headline = await assess(etcdLog() + journal(seconds, text));
    expect(headline).toMatch(/^unknown/);
    expect(headline).toContain(text.slice(-20, -1));
  }
  expect(await assess(etcdLog() + journal(-60, text))).toMatch(/^ok/);
  expect(await assess(etcdLog() + journal(60, text, 'worker-1'))).toMatch(/^ok/);
});

test.each(['', '[ 8123.000001] ', '[Tue Mar  4 10:01:00 2025] ', `kern: err: [${toLogTime(60)}]: `])(
  'the kernel is recognized with the prefix "%s"',
  async (prefix) => {
    for (const text of kernelFailures)
      for (const others of [[], [etcdLog()]])
        expect(await assess(prefix + text, ...others), text).toMatch(/^warning .*by the kernel/);
  },
);

test("another member's later lines do not excuse a failure", async () => {
  const failure = journal(60, `kernel: ${hungTask}`);
  expect(await assess(etcdLog(), etcdLog(7200, 'cp-10'), failure)).toMatch(/^warning etcd blocked/);
  expect(await assess(etcdLog(7200, 'cp-2'), failure)).toMatch(/^warning etcd blocked/);
  expect(await assess(etcdLog(7200), etcdLog(0, 'cp-2'), failure)).toMatch(/^ok/);
});

test('a disk error that does not name etcd only rules out OK', async () => {
  const error = 'kernel: XFS (sdb1): log I/O error -5';
  expect(await assess(etcdLog(), journal(60, error))).toMatch(/^unknown .*XFS/);
  expect(await assess(etcdLog(), journal(-60, error))).toMatch(/^ok/);
  expect(await assess(etcdLog(), journal(60, error, 'worker-1'))).toMatch(/^ok/);
});

test("a failure in local time can be later than a container's last line", async () => {
  const assessAt = (time: string) => assess(makeRoutineLine(0), `[Tue ${time} 2025] ${hungTask}`);
  expect(await assessAt('Mar  4 05:01:00')).toMatch(/^unknown .*time zone/);
  expect(await assessAt('Mar  3 05:01:00')).toMatch(/^ok/);
  expect(await assess(makeRoutineLine(0), journal(-60, `kernel: ${hungTask}`))).toMatch(/^ok/);
});

test('a probe can fail just after a normal start', async () => {
  const probe = 'kubelet[9]: "Probe failed" probeType="Startup" pod="kube-system/etcd-cp-1"';
  expect(await assess(makeStartupLines(0), journal(2, probe))).toMatch(/^ok/);
  expect(await assess(makeStartupLines(0), journal(60, probe))).toMatch(/^warning/);
});

test('a supervisor can report the end of a failure', async () => {
  expect(await assess(etcdLog(), talos(9, 'failed: EOF'))).toMatch(/^warning .*Talos/);
  expect(await assess(etcdLog(), talos(9, 'failed: EOF') + talos(19, 'successful'))).toMatch(/^ok/);
});

test("one failure of RKE2 counts only after etcd's last line", async () => {
  const error = rke2('error', 'Failed to check local etcd status: context deadline exceeded');
  expect(await assess(etcdLog(), journal(60, error))).toMatch(/^warning/);
  expect(await assess(etcdLog(), journal(-60, error))).toMatch(/^ok/);
});

const container = (name: string, state: string) =>
  `  ${name}:\n    Command:\n      --cafile=/pki/etcd/ca.crt\n    State:  ${state}\n    Last State:  Terminated\n      Reason:  OOMKilled\n`;
const describePod = (name: string, ...containers: string[]) =>
  `Name:  ${name}\nNamespace:  kube-system\nContainers:\n${containers.join('')}`;
const yamlStatus = (name: string, ready: boolean) =>
  `  - image: x\n    lastState:\n      terminated:\n        reason: OOMKilled\n    name: ${name}\n    ready: ${ready}\n`;
const jsonStatus = (ready: boolean) =>
  JSON.stringify({ status: { lastState: { terminated: { reason: 'OOMKilled' } }, name: 'etcd', ready } }, null, 2);
const unitStatus = (name: string, state: string) =>
  `* ${name}.service - etcd\n     Active: ${state} since Tue 2025-03-04 10:01:00 UTC; 1min ago\n`;
const containerRow = (state: string) => `0a1b2c3d4e5f6   a9e7e6b294baf   2 minutes ago   ${state}   etcd   4   1b2c\n`;

test.each([
  [describePod('etcd-cp-1', container('etcd', 'Waiting')), 'OOMKilled'],
  [yamlStatus('etcd', false), 'OOMKilled'],
  [jsonStatus(false), 'OOMKilled'],
  [unitStatus('etcd', 'failed (Result: oom-kill)'), 'oom-kill'],
  [unitStatus('etcd', 'inactive (dead)'), 'inactive'],
  [containerRow('Exited'), 'Exited'],
  ['kube-system   etcd-cp-1   0/1   OOMKilled   3   9d', 'OOMKilled'],
  ['ID       etcd\nSTATE    Running\nHEALTH   Fail', 'HEALTH Fail'],
])('status %# says that etcd is down', async (text, quote) => {
  for (const others of [[], [etcdLog()]]) expect(await assess(text, ...others)).toMatch(RegExp(`^warning .*${quote}`));
});

test.each([
  describePod('etcd-cp-1', container('etcd-ensure-env-vars', 'Terminated'), container('etcd', 'Running')),
  describePod('etcd-cp-1', container('etcd', 'Running'), container('sidecar', 'Waiting')),
  describePod('kube-apiserver-cp-1', container('kube-apiserver', 'Waiting')),
  describePod('etcd-backup-1', container('etcd', 'Terminated')),
  yamlStatus('etcd', true) + yamlStatus('sidecar', false),
  jsonStatus(true),
  unitStatus('etcd', 'active (running)') + unitStatus('etcd-backup', 'failed'),
  containerRow('Running') + containerRow('Exited'),
])('status %# is no warning', async (text) => {
  expect(await assess(text)).toMatch(/^unknown/);
  expect(await assess(text, etcdLog())).toMatch(/^ok/);
});

test('an earlier error outranks an hour of refused connections, and keeps its end but no secret', async () => {
  const refused = rke2('info', 'Failed to test etcd connection: dial tcp 127.0.0.1:2379: connect: connection refused');
  const symptoms = Array.from({ length: 120 }, (_, i) => journal(i * 30, refused)).join('');
  const error = rke2('error', `Failed to pull etcd: ${'layer '.repeat(400)} token="${'hush '.repeat(40)}": not found`);
  const headline = await assess(journal(-1, error) + symptoms);
  expect(headline).toMatch(/^warning RKE2 logged "Failed to pull.*not found".*also: etcd unreachable/);
  expect(headline).not.toContain('hush');
  expect(await assess(symptoms + journal(3600, error))).toMatch(/^warning etcd unreachable.*\.\.\.not found"/);
  expect(await assess(journal(-3600, error) + symptoms)).toMatch(/^warning etcd unreachable/);
});

test('a stalled learner is a warning until it is promoted', async () => {
  const stalled = journal(0, rke2('warning', 'Learner cp-3 stalled at RaftAppliedIndex=0 for 15s'));
  expect(await assess(stalled)).toMatch(/^warning .*Learner cp-3 stalled/);
  expect(await assess(stalled + journal(15, rke2('info', 'Promoted learner cp-3')))).toMatch(/^unknown/);
});

test('a canceled dial is harmless without its log header', async () => {
  expect(await assess('failed to dial localhost:2379: lookup localhost: operation was canceled')).toMatch(/^unknown/);
});
