import { internPageShape } from '../../../etcd/metrics/parse-metrics.ts';
import { createWitnessTracker } from '../../../model/history/witness-tracker.ts';
import { advertisesLoopback, areAllOnLoopback, isLoopbackUrl } from '../../../model/sample/client-urls.ts';
import type { PageShape } from '../../../model/sample/metric-set.ts';
import { peerBytesFamilies } from '../../../model/sample/peer-link-state.ts';
import type { MemberSample } from '../../../model/sample/sample.ts';
import { clusterSampleSchema } from '../../../model/sample/schema/cluster-sample.ts';
import { getNested, isRecord } from '../../../util/json.ts';
import { fromRecordedSample } from '../recording-format.ts';
import { listObjects, type StoredObject } from './stored-json.ts';

// Up to 0.18, a poll gathered less evidence about each member. Such samples have no `ownReads`.

type GetShape = (id: unknown) => PageShape | undefined;

/** Adds the verdict on members that serve clients only on their own host, as the collector does now. */
export function createWitnessMigration(getShape: GetShape): (stored: StoredObject) => void {
  const { listen, judge } = createWitnessTracker();
  const isPrivate = (member: MemberSample) => advertisesLoopback(member) && !isLoopbackUrl(member.endpoint);
  const toMetricSet = (id: number, values: Float64Array) => ({ shape: getShape(id) ?? internPageShape([]), values });
  let isPrivateLayout = true;
  return (stored) => {
    const members = listObjects(stored.members);
    if (!isPrivateLayout || members.length < 2) return;
    const { data } = clusterSampleSchema.safeParse(stored);
    if (data === undefined) return;
    const sample = fromRecordedSample(data, toMetricSet);
    isPrivateLayout =
      areAllOnLoopback(sample.members) &&
      sample.members.every(
        ({ ownReads, witness, status, endpoint }) => !ownReads && !witness && (!status || isLoopbackUrl(endpoint)),
      );
    if (!isPrivateLayout) return;
    const judged = judge({ ...sample, members: listen(sample.members, isPrivate) }).members;
    for (const [index, member] of members.entries()) {
      const { witness, statusError, metricsError, metrics, host } = judged[index] ?? {};
      Object.assign(member, { witness, statusError, metricsError });
      member.metrics &&= metrics && member.metrics;
      member.host &&= host && member.host;
    }
  };
}

/** The leader and a follower exchange several messages in this time. Polls are not exactly two seconds apart. */
const trafficMs = 1900;

/** Those releases read through a member only now and then. This marks the members that the leader has heard from. */
export function createLeaderContactMigration(getShape: GetShape): (stored: StoredObject) => void {
  /** Each member's metrics pages, from the newest that is `trafficMs` old. */
  const recentPages = new Map<unknown, readonly StoredObject[]>();

  function addPage(id: unknown, page: StoredObject): void {
    const ageMs = ({ mono }: StoredObject) => Number(page.mono) - Number(mono);
    const earlier = (recentPages.get(id) ?? []).filter((one) => ageMs(one) > 0);
    const start = earlier.findLastIndex((one) => ageMs(one) >= trafficMs);
    recentPages.set(id, [...earlier.slice(Math.max(0, start)), page]);
  }

  function countReceived(page: StoredObject | undefined, id: unknown): number {
    const index = getShape(page?.shape)?.keys.indexOf(`${peerBytesFamilies.received}{From="${id}"}`);
    return Number(getNested(page, 'values', String(index)) ?? 0);
  }

  return (stored) => {
    const members = listObjects(stored.members);
    if (members.some(({ ownReads }) => ownReads !== undefined)) return;
    for (const { id, metrics } of members) if (isRecord(metrics)) addPage(id, metrics);
    const statuses = listObjects(members.map(({ status }) => status)).filter(({ leaderId }) => leaderId);
    const [newest] = statuses.sort((a, b) => Number(b.term) - Number(a.term));
    const leader = members.find(({ id }) => id === newest?.leaderId);
    const pages = (leader?.metrics !== undefined && recentPages.get(leader.id)) || [];
    for (const member of members)
      if (member === leader || countReceived(pages.at(-1), member.id) > countReceived(pages[0], member.id))
        member.isHeard = true;
  };
}
