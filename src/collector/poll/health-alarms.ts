import { releasePage } from '../../etcd/transport/page-buffers.ts';
import { createHttpPageReader, type HttpPageOptions } from '../../etcd/transport/page-reader.ts';
import { getMetricsRoute, isLearner, seesLeader } from '../../model/sample/access.ts';
import { handledCallsFamily } from '../../model/sample/client-errors.ts';
import { knownAlarms } from '../../model/sample/field-values.ts';
import type { AlarmType, ClusterSample, MemberSample, MetricsSample } from '../../model/sample/sample.ts';
import { sumSeries } from '../../model/sample/series-index.ts';
import { compareVersions, getMemberVersion } from '../../model/sample/versions.ts';
import { dropUnlistedIds } from '../../util/collections.ts';
import { isRecord, tryParseJson } from '../../util/json.ts';

type HealthOptions = Pick<HttpPageOptions, 'tls' | 'dialTimeoutMs' | 'signal'> & {
  /** Maps redacted metrics URLs to the real ones. */
  readonly urls: ReadonlyMap<string, URL>;
};

/** Requests a path relative to the metrics URL, and returns its JSON if it has any. */
type GetPage = (path: string) => Promise<unknown>;

/** The last request for one etcd process. */
type LastRead = {
  readonly startTime: number | undefined;
  /** A request that finds no alarm goes through raft. */
  readonly writesToRaft: boolean;
  readonly mono: number;
  readonly rejectedWrites: number;
  /** Undefined if the response was inconclusive. */
  readonly alarms: readonly AlarmType[] | undefined;
};

const timeoutMs = 1500;

/** etcd counts and logs each failed request, and three in a short time look like a failing liveness probe. */
const failedPauseMs = 20_000;
/** The minimum time between two requests that go through raft, however many writes are rejected. */
const writingPauseMs = 60_000;

/** Adds the alarms from etcd's /health, if no member returns its Status. */
export function createHealthAlarms({ urls, ...options }: HealthOptions) {
  const pageOptions = { label: 'health page', maxMiB: 1, okStatuses: [404, 503], headers: () => ({}) };
  const pages = createHttpPageReader({ ...options, ...pageOptions });
  const reads = new Map<string, LastRead>();

  async function readAlarms(member: MemberSample, { from, set, mono }: MetricsSample): Promise<LastRead['alarms']> {
    const get: GetPage = async (path) => {
      const { body } = await pages.read(new URL(path, urls.get(from) ?? from), timeoutMs);
      const text = body.toString();
      releasePage(body);
      return tryParseJson(text);
    };
    const startTime = sumSeries(set, 'process_start_time_seconds');
    const rejectedWrites = sumSeries(set, handledCallsFamily, { grpc_code: ['ResourceExhausted', 'DataLoss'] }) ?? 0;
    const cached = reads.get(member.id);
    const last = cached?.startTime === startTime ? cached : undefined;
    if (last && !isReadDue(last, mono, rejectedWrites)) return last.alarms;
    const writesToRaft = last?.writesToRaft ?? (await canWriteToRaft(member, get));
    const alarms = await askForAlarms(get, last?.alarms).catch(() => undefined);
    reads.set(member.id, { startTime, writesToRaft, mono, rejectedWrites, alarms });
    return alarms;
  }

  async function addToMember(member: MemberSample): Promise<MemberSample> {
    const { metrics } = member;
    if (metrics === undefined || getMetricsRoute(metrics) !== 'direct') return member;
    // Before 3.5, the page does not say why it fails, and it fails without a leader too.
    if (!isAtLeast(member, '3.5.0') && (!seesLeader(member) || isLearner(member))) return member;
    const healthAlarms = await readAlarms(member, metrics).catch(() => undefined);
    return healthAlarms === undefined ? member : { ...member, healthAlarms };
  }

  return {
    async add(sample: ClusterSample): Promise<ClusterSample> {
      if (sample.members.some(({ status }) => status !== undefined)) return sample;
      dropUnlistedIds(reads, sample.members);
      return { ...sample, members: await Promise.all(sample.members.map(addToMember)) };
    },
    drop: pages.drop,
  };
}

/** Nothing on a timer writes to raft. If a request can, it is sent only when a new alarm is likely. */
function isReadDue(last: LastRead, mono: number, rejectedWrites: number): boolean {
  const elapsedMs = mono - last.mono;
  // While an alarm is active, etcd responds before it would write.
  if (last.alarms?.length) return elapsedMs >= failedPauseMs;
  if (!last.writesToRaft) return last.alarms !== undefined || elapsedMs >= failedPauseMs;
  if (last.alarms === undefined) return elapsedMs >= writingPauseMs;
  return rejectedWrites > last.rejectedWrites && (last.rejectedWrites === 0 || elapsedMs >= writingPauseMs);
}

/** /health sends a v2 request before 3.4.29. Until 3.6, it also does so on a client port that serves the v2 API. */
async function canWriteToRaft(member: MemberSample, get: GetPage): Promise<boolean> {
  if (isAtLeast(member, '3.6.0')) return false;
  // Only a client port serves /version.
  return !isAtLeast(member, '3.4.29') || (await get('version')) !== undefined;
}

const isAtLeast = (member: MemberSample, version: string): boolean =>
  compareVersions(getMemberVersion(member) ?? '0', version) >= 0;

/** /health reports only the first alarm, so the request is repeated without each one that it has named. */
async function askForAlarms(get: GetPage, known: LastRead['alarms']): Promise<LastRead['alarms']> {
  const alarms: AlarmType[] = [];
  for (;;) {
    const reply = await requestHealth(get, alarms);
    if (reply.isHealthy) return alarms;
    if (reply.reason === undefined) return known?.length ? known : findUnnamedAlarms(get);
    // etcd checks the alarms first, so any other reason shows that there are no more.
    if (!reply.reason.startsWith('ALARM')) return alarms;
    const type = knownAlarms.find((name) => reply.reason === `ALARM ${name}`) ?? 'UNKNOWN';
    if (alarms.includes(type)) return alarms;
    alarms.push(type);
  }
}

/** 3.4 gives no reason. An alarm is active if the page fails before and after a request that excludes it. */
async function findUnnamedAlarms(get: GetPage): Promise<LastRead['alarms']> {
  for (const alarms of [['NOSPACE'], ['CORRUPT'], knownAlarms] as const) {
    if (!(await requestHealth(get, alarms)).isHealthy) continue;
    return (await requestHealth(get, [])).isHealthy ? [] : alarms;
  }
  return undefined;
}

async function requestHealth(get: GetPage, excluded: readonly AlarmType[]) {
  // A serializable check needs no quorum, so it cannot block.
  const reply = await get(`health?serializable=true${excluded.map((name) => `&exclude=${name}`).join('')}`);
  if (!isRecord(reply) || typeof reply.health !== 'string') throw new Error("the response is not etcd's health page");
  return { isHealthy: reply.health === 'true', reason: reply.reason ? String(reply.reason) : undefined };
}
