import { expect, test } from 'vitest';
import { assessSupervisor } from '../../../src/collector/local-node/supervisor.ts';
import { describeFault } from '../../../src/model/commands/fault-advice.ts';

const log = (text: string, ...secondsAgo: number[]) =>
  secondsAgo.map((seconds) => `${Date.now() / 1000 - seconds} cp-1 program[7]: ${text}`);
const fatal = 'time="2026-01-01T00:00:00Z" level=fatal msg="no route to https://me:secret@server"';
const swap = 'E0101 00:00:00.000000 7 run.go:72] "command failed" err="swap is on"';
const active = { ActiveState: 'active', NRestarts: '5' };

test.each<[string, string, Record<string, string>, () => string[], string | undefined]>([
  ['a loop', 'kubelet', active, () => log(swap, 12, 1), 'the kubelet keeps exiting: swap is on'],
  ['a loop that is over', 'kubelet', active, () => log(swap, 70, 60), undefined],
  ['the loop before kubeadm init', 'kubelet', { ...active, NRestarts: '0' }, () => log(swap, 12, 1), undefined],
  ['a loop without systemctl', 'k3s', {}, () => log(fatal, 900, 400), 'k3s keeps exiting: no route to https://server'],
  ['a later success', 'k3s', {}, () => [...log(fatal, 9, 4), ...log('msg="k3s is up and running"', 1)], undefined],
  ['an error at a requested stop', 'rke2-server', { ActiveState: 'failed' }, () => log(fatal, 3), undefined],
  ['a normal start', 'rke2-server', { ActiveState: 'activating', NRestarts: '0' }, () => log(fatal, 3), undefined],
])('the restart risk of %s', (_, unit, shown, createLines, expected) => {
  expect(assessSupervisor({ unit }, shown, createLines()).faults.map(describeFault)[0]?.text).toBe(expected);
});

test.each<[string, Record<string, string>, string | undefined]>([
  ['enabled', {}, undefined],
  ['disabled', { WantedBy: 'a.service' }, undefined],
  ['generated', { WantedBy: 'multi-user.target' }, undefined],
  ['disabled', {}, 'unknown: k3s.service is disabled, so systemd does not start it at boot'],
  ['disabled', { ActiveState: 'inactive' }, 'unknown: k3s.service is disabled, so systemd does not start it at boot'],
  ['enabled-runtime', { WantedBy: 'multi-user.target' }, 'unknown: k3s.service is enabled-runtime'],
  ['transient', {}, 'unknown: k3s.service is transient'],
  ['a-future-state', {}, 'unknown: k3s.service is a-future-state'],
  ['masked', { LoadState: 'masked' }, 'no: k3s.service is masked'],
  ['enabled', { LoadState: 'bad-setting' }, 'no: systemd cannot load k3s.service (bad-setting)'],
  ['', { LoadState: 'not-found' }, 'no: systemd cannot load k3s.service (not-found)'],
])('a unit file that is "%s", with %j', (UnitFileState, more, expected) => {
  const { faults } = assessSupervisor({ unit: 'k3s' }, { ...active, LoadState: 'loaded', UnitFileState, ...more }, []);
  expect(faults.map(describeFault).map(({ answer, text }) => `${answer}: ${text}`)).toEqual(
    expected ? [expect.stringContaining(expected)] : [],
  );
});

test("quotes a running kubelet's error about etcd, not about the API server", () => {
  const lines = [
    ...log('E0101 00:00:00.0 7 pod_workers.go:1] "Error syncing pod" err="ImagePullBackOff: \\"etcd:9\\""', 5),
    ...log('E0101 00:00:00.0 7 event.go:1] "Unable to write event" err="https://a:6443/etcd-cp-1 refused"', 1),
  ];
  expect(assessSupervisor({ unit: 'kubelet' }, active, lines).supervisor).toMatchObject({
    state: 'running',
    lastError: 'ImagePullBackOff: "etcd:9"',
  });
});

test.each([
  ['just before it', 2, 'Failed to start: address in use'],
  ['long before it', 60, 'Main process exited, code=exited, status=1/FAILURE'],
])("the supervisor's own error %s and systemd's status line", (_, secondsAgo, lastError) => {
  const lines = [
    ...log('level=error msg="Failed to start" error="address in use"', secondsAgo),
    ...log('Main process exited, code=exited, status=1/FAILURE', 1),
  ];
  expect(assessSupervisor({ unit: 'k0scontroller' }, { ActiveState: 'failed' }, lines).supervisor?.lastError).toBe(
    lastError,
  );
});
