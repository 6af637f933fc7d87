import { expect, test } from 'vitest';
import { makeHostSample, makeMember, makePage, startTimeMs } from '../../../lab/samples/samples.ts';
import { type LocalRun, trackLocalEtcd } from '../../../src/etcd/host/local-runs.ts';
import { countRestarts } from '../../../src/model/sample/access.ts';
import type { ClusterSample, MemberSample } from '../../../src/model/sample/sample.ts';

const toSample = (seconds: number, members: readonly MemberSample[]): ClusterSample => ({
  at: startTimeMs + seconds * 1000,
  mono: seconds * 1000,
  intervalSeconds: 2,
  members,
  endpoints: [],
});

/** `ticks` is the start of a local process, and `started` the start time on the metrics page, in seconds. */
type Seen = 'down' | { ticks?: number; started?: number; connection?: number };

function listCounts(observations: readonly Seen[]): number[] {
  let run: LocalRun | undefined;
  const add = trackLocalEtcd({}, () => run);
  return observations.map((seen, index) => {
    const seconds = 100 + 2 * index;
    const { ticks, started, connection = 1 } = seen === 'down' ? {} : seen;
    run = ticks === undefined ? undefined : ({ process: { pid: 7, startTicks: ticks } } as LocalRun);
    const page =
      started !== undefined && makePage(seconds, { process_start_time_seconds: startTimeMs / 1000 + started });
    const member = makeMember('a', { page, status: seen !== 'down' && { connectedMono: connection } }, seconds);
    return countRestarts(add(toSample(seconds, [member])), member.id);
  });
}

test.each<[string, Seen[], number[]]>([
  ['a new process, once', [{ ticks: 1, started: 0 }, 'down', { ticks: 2 }, { ticks: 2, started: 103 }], [0, 0, 1, 1]],
  ['no pause of the same process', [{ ticks: 1 }, 'down', { ticks: 1, connection: 2 }], [0, 0, 0]],
  ['a new start time between two samples', [{ started: 0 }, { started: 101 }, { started: 101 }], [0, 1, 1]],
  ['no new connection to the same start time', [{ started: 0 }, 'down', { started: 0, connection: 2 }], [0, 0, 0]],
  ['no start time that the clock has moved', [{ started: 0 }, { started: 5 }], [0, 0]],
  ['a return without metrics', [{}, 'down', {}, {}], [0, 0, 1, 1]],
  ['a new connection without metrics', [{}, { connection: 2 }], [0, 1]],
  ['the first start of a member that was down', ['down', { started: 101 }], [0, 1]],
  ['no page that is missing for a moment', [{ started: 0 }, {}, { started: 0 }], [0, 0, 0]],
])('the restarts include %s', (_, observations, counts) => expect(listCounts(observations)).toEqual(counts));

const [a, b, c] = ['a', 'b', 'c'].map((name) => makeMember(name, {}, 0)) as [MemberSample, MemberSample, MemberSample];
const onHost = (member: MemberSample): MemberSample => ({ ...member, host: makeHostSample(0) });

test.each([
  ['none on a laptop', {}, [a, b, c], undefined],
  ['the one on this host', { member: { name: 'c' } }, [a, onHost(b), c], b.id],
  ['the configured one of several', { member: { name: 'c' } }, [onHost(a), b, onHost(c)], c.id],
  ['the one at the given endpoint', { endpoints: [c.endpoint] }, [onHost(a), b, onHost(c)], c.id],
  ['the configured one, if it has no process or data', { member: { name: 'c' } }, [a, b, c], c.id],
])('the own member is %s', (_, connection, members, id) =>
  expect(trackLocalEtcd(connection)(toSample(0, members)).localEtcd?.memberId).toBe(id),
);

test('the own member stays the same while nothing of it is visible', () => {
  const add = trackLocalEtcd({});
  add(toSample(0, [a, onHost(b), c]));
  expect(add(toSample(2, [a, b, c])).localEtcd?.memberId).toBe(b.id);
});
