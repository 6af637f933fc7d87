import { expect, test } from 'vitest';
import { toMemberId } from '../../../../lab/samples/samples.ts';
import type { DistributionId } from '../../../../src/model/commands/distributions.ts';
import type { ClusterView } from '../../../../src/model/view/view.ts';
import type { RescueGuide } from '../../../../src/tools/recovery/model/guide.ts';
import { formatGuideText } from '../../../../src/tools/recovery/report/rescue-guide.ts';
import {
  host as defaultHost,
  getNextStage,
  makeDataDir,
  makeSnapshot,
  makeViewWith,
  planMember,
  planQuorum,
} from './evidence.ts';
import { expectOneScreen } from './screen-rows.ts';

const dataDir = '/var/lib/etcd';

/** Gives the members names and addresses of an ordinary length. */
function withAddresses(view: ClusterView): ClusterView {
  const members = view.members.map((member, index) => {
    const { name } = member.sample;
    const sample = {
      ...member.sample,
      name: name && `control-${name}`,
      peerUrls: [`https://192.168.10.1${index}:2380`],
    };
    return { ...member, sample };
  });
  return { ...view, members };
}

function planEachStage(distribution: DistributionId): RescueGuide[] {
  const clusterSettings = { kind: 'variable', file: '/etc/default/etcd' } as const;
  const host = { ...defaultHost, dataDir, clusterSettings };
  const setup = { distribution, host, connection: { dataDir } };
  const status = { leaderId: undefined, raftIndex: 100n, revision: 100n };
  const view = makeViewWith({ a: { status }, b: 'down', c: 'down' });
  const local = makeDataDir('a', 100, { path: dataDir });
  const begun = { ageSeconds: 60, inode: 7n };
  const saved = { ...begun, snapshot: makeSnapshot(100) };
  const fenced = { ...begun, stoppedIds: ['b', 'c'].map(toMemberId) };
  const work = { ...begun, copy: makeDataDir('a', 100, { path: `${dataDir}-rescue` }) };
  const rebuilt = makeDataDir('a', 1, { names: 'a', database: { revision: 1_000_000_100 }, wal: { clusterId: 'e2' } });
  const learner = { name: '', clientUrls: [], status: false, page: false, learner: true } as const;
  const byUrl = ['control-c', 'https://192.168.10.12:2380'] as const;
  const regrowing = { ...setup, files: { work, local: rebuilt, given: [] } };
  return [
    planQuorum({ local }, { ...setup, view }),
    planQuorum({ local, work: begun }, { ...setup, view }),
    planQuorum({ local, work: saved }, { ...setup, view }),
    planQuorum({ local }, setup),
    planQuorum({ local, work: fenced }, setup),
    planQuorum({ local, work }, setup),
    planQuorum({ local, work, restored: rebuilt }, setup),
    planQuorum({ local: rebuilt, work }, { ...setup, host: { ...host, peerUrls: [] } }),
    planMember({ c: 'down' }, setup),
    planMember({ c: 'down' }, { ...setup, snapshot: makeSnapshot(100) }),
    planMember({}, { ...setup, view: withAddresses(makeViewWith({ c: 'gone' })) }, byUrl),
    planMember({}, { ...regrowing, view: withAddresses(makeViewWith({ c: learner })) }, byUrl),
    planMember({ c: { learner: true } }, setup),
  ];
}

test.each(['systemd', 'kubeadm'] as const)(
  'each stage on %s fits one screen, unless its block is too long',
  async (id) => {
    const guides = planEachStage(id);
    expect(guides.map(getNextStage).join(' ')).toBe(
      'snapshot snapshot fence fence copy restore install start snapshot remove add join promote',
    );
    const texts = guides.map((guide) => formatGuideText(guide));
    await expect(texts.join('\n=====\n')).toMatchFileSnapshot(`../../../goldens/rescue/${id}-screens.txt`);
    for (const text of texts) expectOneScreen(text);
  },
);

test('no command of the rebuild is shown while a start can still restore quorum', () => {
  const [first = ''] = planEachStage('systemd').map((guide) => formatGuideText(guide));
  expect(first).toMatch(/NEXT\nStart etcd on b or c/);
  expect(first).not.toMatch(/etcdoc snapshot|systemctl stop/);
});
