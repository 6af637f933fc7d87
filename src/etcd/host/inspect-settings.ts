import type { NextStartSample } from '../../model/sample/next-start.ts';
import type { MemberSample } from '../../model/sample/sample.ts';
import { sumSeries } from '../../model/sample/series-index.ts';
import { type DeferredRequests, runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import type { EtcdSettings } from '../discovery/evaluate-settings.ts';
import { type HostFiles, openHost } from '../discovery/host-files.ts';
import {
  findOwnUnit,
  isKubeadmMember,
  type NextStart,
  type NextStartQuery,
  readNextStart,
} from '../discovery/next-start.ts';
import { findDrift, findNewProgram } from '../discovery/settings-drift.ts';
import { findUnusualStart } from '../discovery/unusual-start.ts';
import { inspectForcedStart } from './forced-start.ts';
import { readProcessStart } from './process-stats.ts';

/** Inspects the settings of one run of a local member, and compares its process with its files. */
export type SettingsInspector = (
  query: NextStartQuery,
  member: MemberSample | undefined,
) => Promise<NextStartSample | undefined>;

export function createSettingsInspector(hostRoot: string | undefined): SettingsInspector {
  const host = openHost(hostRoot);
  const requests: DeferredRequests = new Map();
  let start: Pick<NextStartSample, 'unusual'> | undefined;
  let loadedConfig: EtcdSettings | undefined;

  const read = (query: NextStartQuery) => {
    const next = readNextStart(host, query);
    return next && { next, files: readStartFacts(host, next) };
  };

  return async (query: NextStartQuery, member: MemberSample | undefined): Promise<NextStartSample | undefined> => {
    const { next, files } = (await runDeferredReads(() => read(query), requests)) ?? {};
    const risks = next && (await inspectForcedStart(host, next));
    if (next === undefined || files === undefined || risks === undefined || query.pid === undefined) return risks;
    const { startedAt, isConfigLoaded, newProgram } = files;
    if (isConfigLoaded) loadedConfig = next.running?.server.sources?.configFile;
    const process = { startedAt, loadedConfig, reported: listReported(member), newProgram };
    const drift = await runDeferredReads(() => findDrift(host, next, process));
    start ??= next.running && { unusual: findUnusualStart(host, next.running.server) };
    return { ...risks, ...start, drift, ...(drift === undefined && files.isSupervised && { isSupervised: true }) };
  };
}

function readStartFacts(host: HostFiles, { configured, running }: NextStart) {
  const pid = running?.server.pid;
  const startedAt = readProcessStart(host, pid);
  const configFile = running?.configFile;
  return {
    startedAt,
    isConfigLoaded: configFile !== undefined && (host.stat(configFile)?.ctimeMs ?? Number.NaN) <= startedAt + startupMs,
    newProgram: findNewProgram(host, pid, configured?.program),
    isSupervised: configured?.id === 'k3s' || findOwnUnit(host, pid) !== undefined || isKubeadmMember(host, running),
  };
}

/** The start time of a process is rounded, and etcd reads its config file a moment later. */
const startupMs = 100;

/** The settings that a member reports about itself. */
function listReported(member: MemberSample | undefined): EtcdSettings {
  const quota = member?.metrics && sumSeries(member.metrics.set, 'etcd_server_quota_backend_bytes');
  return {
    ...(member?.status && { version: member.status.version }),
    ...(quota && { 'quota-backend-bytes': String(quota) }),
  };
}
