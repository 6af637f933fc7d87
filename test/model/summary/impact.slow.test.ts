import { expect, test } from 'vitest';
import { sampleCluster } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { getBadge } from '../../../src/model/summary/states.ts';
import type { Finding } from '../../../src/model/view/finding.ts';
import { blankView, type ClusterView } from '../../../src/model/view/view.ts';
import { replayUntil } from '../../ui/replay/replay.ts';

/** A cluster that is led by `a`, and whose members in `down` stopped 30 s ago. */
function watchCluster(names: string, down = ''): ClusterView {
  const monitor = createMonitor({ windowSeconds: 60 });
  for (let at = 0; at <= 60; at += 2) {
    const members = [...names].map((name) => [name, down.includes(name) && at > 30 ? 'down' : {}]);
    monitor.push(sampleCluster(at, Object.fromEntries(members)));
  }
  return monitor.latest ?? blankView;
}

function addFindings(view: ClusterView, names: string, finding: Partial<Finding>): ClusterView {
  const findings = view.members
    .filter(({ label }) => names.includes(label))
    .map(({ id, label }): Finding => {
      const subject = { subjectType: 'member', subject: id, subjectName: label } as const;
      return { check: 'wal-fsync-p99', severity: 'critical', text: '', remedy: '', source: '', ...subject, ...finding };
    });
  return { ...view, findings: [...view.findings, ...findings] };
}

test.each([
  ['healthy-3', 19, 'green'],
  ['member-killed', 16, 'orange'],
  ['quorum-lost-and-regained', 18, 'red'],
  ['nospace', 14, 'red'],
])('%s after %i s is %s', async (recording, seconds, color) => {
  expect(getBadge((await replayUntil(recording, seconds)).latest ?? blankView).color).toBe(color);
});

test('missing members are orange until a majority is missing', () => {
  const colors = ['', 'g', 'fg', 'efg', 'abcdefg'].map((down) => getBadge(watchCluster('abcdefg', down)).color);
  expect(colors).toEqual(['green', 'orange', 'orange', 'orange', 'red']);
});

test('the impact says how many more failures the cluster tolerates', () => {
  expect(getDiagnosis(watchCluster('abcdefg', 'g')).effect).toBe(
    'Reads and writes work. 6/7 members up. Tolerates 2 more failures.',
  );
});

const slow = { unit: 'seconds', value: 0.6 } as const;
const failing = { check: 'grpc-failed', severity: 'warning' } as const;

test.each<[string, string, string, Partial<Finding>, string]>([
  ['a slow follower', 'b', '', slow, 'orange'],
  ['a slow leader', 'a', '', slow, 'red'],
  ['two slow followers', 'bc', '', slow, 'red'],
  ['a slow follower that the majority needs', 'b', 'c', slow, 'red'],
  ['a leader just over the warning threshold', 'a', '', { ...slow, severity: 'warning', value: 0.012 }, 'orange'],
  ['a leader over a low custom threshold', 'a', '', { ...slow, value: 0.004, isCustomThreshold: true }, 'orange'],
  ['failing requests', 'b', '', failing, 'red'],
  ['failing requests of a member that is down', 'c', 'c', failing, 'orange'],
  ['failures that an ended outage explains', 'b', '', { ...failing, severity: 'info' }, 'green'],
  ['a failed read', 'b', '', { check: 'linearizable-read' }, 'red'],
  ['a slow read through a follower', 'b', '', { check: 'linearizable-read', ...slow }, 'orange'],
  ['a nearly full database', 'abc', '', { check: 'quota-used' }, 'orange'],
])('%s', (_, names, down, finding, color) => {
  expect(getBadge(addFindings(watchCluster('abc', down), names, finding)).color).toBe(color);
});

test.each([
  [{ kind: 'tls', code: 'server-ca-unknown', text: '' }, 'gray'],
  [{ kind: 'tls', code: 'server-cert-expired', text: '' }, 'red'],
  [{ kind: 'refused', code: 'port-closed', text: '' }, 'red'],
] as const)('no answer with %o is %s', (error, color) => {
  const view = { ...blankView, endpoints: [{ endpoint: 'https://a:2379', error }] };
  expect(getBadge(view)).toMatchObject({ label: 'NO ANSWER', color });
});
