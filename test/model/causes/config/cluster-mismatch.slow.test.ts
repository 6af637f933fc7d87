import { expect, test } from 'vitest';
import type { SamplePlan } from '../../../../lab/samples/samples.ts';
import type { EndpointSample, OtherCluster } from '../../../../src/model/sample/sample.ts';
import { toStepTexts } from '../../steps.ts';
import { listSeriousCauses, type MemberPlans, simulateView, summarizeCauses } from '../views.ts';

const makeForeignEndpoint = (host: string, cluster: OtherCluster): EndpointSample => ({
  endpoint: `https://${host}:2379`,
  error: {
    kind: 'cluster-mismatch',
    text: `https://${host}:2379 belongs to another cluster (${cluster.id}, this one is 7)`,
  },
  cluster: { name: host, peerUrls: [`https://${host}:2380`], ...cluster },
});
const given = ['a', 'b', 'c', 'd'].map((host) => `https://${host}:2379`);

/** Diagnoses a cluster of three members at revision 900 that has these additional endpoints. */
function diagnoseEndpoints(
  endpoints: readonly EndpointSample[],
  members: MemberPlans = () => ({}),
  plan: Partial<SamplePlan> = {},
) {
  const view = simulateView(70, members, () => ({ endpoints, given, ...plan }));
  const [cause] = view.causes;
  const all = view.causes.flatMap((one) => toStepTexts([...one.do, ...one.next])).join('\n');
  const findings = view.findings.filter(({ severity }) => severity !== 'info');
  return { view, cause, steps: toStepTexts(cause?.next), all, findings: findings.map(({ check }) => check) };
}

const unstarted: MemberPlans = () => ({ d: { name: '', clientUrls: [], status: false, page: false, learner: true } });
const empty: OtherCluster = { id: '5', voters: 1, revision: 1n };

test('an added member running its own cluster yields one finding with steps to join', () => {
  const { view, cause, steps, findings } = diagnoseEndpoints([makeForeignEndpoint('d', empty)], unstarted);
  expect(findings).toEqual(['cluster-mismatch']);
  expect(view.findings[0]?.text).toMatch(
    /: 1 voter, no key was ever written to it; \w+ was added for it and never started$/,
  );
  expect(cause?.headline).toBe('d was added, but is running as a separate cluster.');
  expect(steps).toEqual([
    'Stop etcd at https://d:2379 and empty its data directory. No key was ever written to it (revision 1)',
    'Start it again with --initial-cluster-state existing and --initial-cluster a=https://a:2380,b=https://b:2380,c=https://c:2380,d=https://d:2380',
  ]);
});

test('an unlisted member is added through rescue member', () => {
  const { steps } = diagnoseEndpoints([makeForeignEndpoint('d', empty)]);
  expect(steps[0]).toBe('Remove it from --endpoints if it is meant to be a separate cluster');
  expect(steps[1]).toMatch(/ etcdoc rescue member d --peer-url https:\/\/d:2380 /);
});

test("does not reuse another member's name", () => {
  expect(diagnoseEndpoints([makeForeignEndpoint('d', { ...empty, name: 'a' })]).steps[1]).toContain(
    ' rescue member OTHER_NAME ',
  );
});

test('never suggests an address that peers cannot use for a new member', () => {
  const local = makeForeignEndpoint('d', { ...empty, peerUrls: ['http://localhost:2380'] });
  expect(diagnoseEndpoints([local]).steps[1]).toMatch(/ --peer-url PEER_URL /);
});

test.each<[string, OtherCluster, MemberPlans]>([
  ['keys', { ...empty, revision: 2n }, () => ({})],
  ['keys, though it was added to this one', { ...empty, revision: 31n }, unstarted],
  ['what nobody knows', { id: '5', voters: 1 }, unstarted],
])('never advises wiping a cluster with %s', (_, other, members) => {
  const { all } = diagnoseEndpoints([makeForeignEndpoint('d', other)], members);
  expect(all).toContain('Keep its data directory');
  expect(all).not.toMatch(/empty|remove|rescue/);
});

test('if the intended cluster is ambiguous, lists all with their contents and advises no change', () => {
  const real: OtherCluster = { id: '5', voters: 3, revision: 90_000n };
  const { view, cause, all, findings } = diagnoseEndpoints([
    makeForeignEndpoint('x', real),
    makeForeignEndpoint('y', real),
    makeForeignEndpoint('z', { ...real, id: '6' }),
  ]);
  expect(findings).toEqual(['cluster-mismatch']);
  expect(view.findings[0]?.text).toBe(
    'the endpoints belong to 3 different clusters: cdf818194e3a8c32 (3 voters, revision 900, at https://a:2379, https://b:2379, https://c:2379, https://d:2379); 5 (3 voters, revision 90,000, at https://x:2379, https://y:2379); 6 (3 voters, revision 90,000, at https://z:2379)',
  );
  expect(cause?.headline).toBe('The endpoints belong to 3 different clusters.');
  expect(all).not.toMatch(/empty|remove|rescue|data directory/);
});

test('a lost data directory is one finding, and removal is advised only if the rest have quorum', () => {
  const lost: MemberPlans = (at) => (at < 10 ? {} : { c: { status: false, page: false, error: 'cluster-mismatch' } });
  const { view, steps, findings } = diagnoseEndpoints([makeForeignEndpoint('c', empty)], lost);
  expect(summarizeCauses(view.causes)).toEqual(['cluster-mismatch c high']);
  expect(findings.filter((check) => check !== 'quorum-margin')).toEqual(['member-down']);
  expect(steps[0]).toContain('with its original data directory');
  expect(steps[1]).toMatch(/^only if that data is permanently lost: etcdoc rescue member c /);
  const alone = diagnoseEndpoints([makeForeignEndpoint('c', empty)], (at) => ({
    ...lost(at),
    ...(at >= 10 && { b: 'down' as const }),
  }));
  expect(alone.all).not.toMatch(/rescue member|empty the/);
});

test('an endpoint of another cluster', () => {
  const error = { kind: 'cluster-mismatch', text: 'http://x:2379 belongs to another cluster' } as const;
  const view = simulateView(
    4,
    () => ({}),
    () => ({ endpoints: [{ endpoint: 'http://x:2379', error }] }),
  );
  expect(summarizeCauses(listSeriousCauses(view))).toEqual(['cluster-mismatch http://x:2379 high']);
  expect(view.findings.map(({ subjectName, text }) => `${subjectName} ${text}`)).toEqual([
    `${error.text} (this one is ${view.clusterId})`,
  ]);
});
