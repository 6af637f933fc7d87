import { basename, join } from 'node:path';
import { parseCmdline } from '../../../collector/poll/start-flags.ts';
import { readFlags } from '../../../etcd/discovery/command-line.ts';
import type { EtcdSettings } from '../../../etcd/discovery/evaluate-settings.ts';
import { openHost } from '../../../etcd/discovery/host-files.ts';
import { listServerEntries } from '../../../etcd/discovery/local-etcd.ts';
import { type Launch, listSettingUses, type NextStart, readNextStart } from '../../../etcd/discovery/next-start.ts';
import { canSeePath, detectVisibility, explainInvisible, type Visibility } from '../../../etcd/discovery/visibility.ts';
import { inspectNextStart } from '../../../etcd/host/forced-start.ts';
import { isConfiguredByFlags } from '../../../etcd/host/start-flags.ts';
import { createScraper } from '../../../etcd/metrics/scrape.ts';
import { openTlsStore } from '../../../etcd/transport/tls-store.ts';
import { findQueriedEtcd, type LocalConnection, toDataLocation } from '../../../etcd/wal/local-connection.ts';
import { type DataLocation, findWalOwner } from '../../../etcd/wal/wal-files.ts';
import type { UpgradeEvidence } from '../../../model/maintenance/upgrade/context.ts';
import { needsV2Check } from '../../../model/maintenance/upgrade/v2-rules.ts';
import { pickVersionedFlags } from '../../../model/releases/etcd-flags.ts';
import { type EffectiveSettings, findRejectedValues } from '../../../model/releases/rejected-values.ts';
import { isTrueSetting, type SettingKind } from '../../../model/sample/next-start.ts';
import type { MemberSample } from '../../../model/sample/sample.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { runDeferredReads } from '../../../system/guarded-fs/deferred-fs.ts';
import { errorMessage } from '../../../text/errors.ts';
import { readV2Leftovers } from './v2-leftovers.ts';

/** `values` can hold credentials, and must not leave this file. */
type RawSettings = {
  readonly kind: SettingKind;
  readonly from: string;
  readonly values: EtcdSettings;
  readonly isRunning: boolean;
};

type PageReader = (url: string) => Promise<string | undefined>;

/** Reads each member's command line, and the settings and data of the members on this host. Keyed by member id. */
export async function collectUpgradeEvidence(view: ClusterView, target: string, connection: LocalConnection) {
  const { dialTimeoutMs, commandTimeoutMs, hostRoot } = connection;
  const done = new AbortController();
  const scraper = createScraper({
    tls: openTlsStore(connection.tls),
    dialTimeoutMs,
    families: new Set(),
    signal: done.signal,
  });
  const readPage: PageReader = (url) => scraper.readText(url, commandTimeoutMs).catch(() => undefined);
  const samples = view.members.map(({ sample }) => sample);
  const needsV2 = view.versions.some((version) => needsV2Check(version, target));
  const responses = await Promise.all(samples.map((member) => queryMember(member, samples, needsV2, readPage)));
  scraper.drop();
  done.abort();
  const locations = await locateMembers(connection, view.clusterId);
  const visibility = detectVisibility(connection);
  const evidence = new Map<string, UpgradeEvidence>();
  for (const [index, { id, status, host }] of samples.entries()) {
    const [location, response] = [locations.get(id), responses[index]];
    const next = location && (await runDeferredReads(() => readNextStart(openHost(hostRoot), location)));
    const local = location ? await readLocalSettings(hostRoot, location, next) : [];
    const all = [...local, ...(response?.settings ?? [])];
    const effective = all.filter(({ values }) => values['config-file'] === undefined);
    const running = effective.find(({ isRunning, values }) => isRunning && values['snapshot-count']);
    evidence.set(id, {
      settings: all.map(({ kind, from, values }) => ({ kind, from, flags: pickVersionedFlags(values) })),
      rejected: listRejectedValues(next, response?.settings[0]?.values, target),
      forced: location && !host?.nextStart ? (await inspectNextStart(hostRoot, location))?.forced : undefined,
      isConfiguredElsewhere: response?.settings.some(({ values }) => !isConfiguredByFlags(values)),
      snapshotCount: Number(running?.values['snapshot-count']) || undefined,
      servesV2: response?.servesV2 || effective.some(({ values }) => isTrueSetting(values['enable-v2'])),
      ...(location && needsV2 && (await readData(location, Number(status?.appliedIndex ?? 0), visibility))),
    });
  }
  return evidence;
}

async function readData(location: DataLocation, appliedIndex: number, visibility: Visibility) {
  if (!canSeePath(visibility, join(location.dataDir, 'member', 'snap')))
    return { dataProblem: explainInvisible(visibility, "etcd's raft snapshots") };
  return readV2Leftovers(location, appliedIndex).then(
    (data) => ({ data }),
    (error: unknown) => ({ dataProblem: errorMessage(error) }),
  );
}

/** The ids in the WAL decide to which member a directory belongs. */
async function locateMembers(connection: LocalConnection, clusterId: string | undefined) {
  const { found } = await findQueriedEtcd(connection, clusterId);
  const locations = new Map<string, DataLocation>();
  for (const location of found.flatMap((etcd) => toDataLocation(etcd) ?? [])) {
    const owner = await findWalOwner(location);
    if (owner !== undefined && owner.clusterId === clusterId) locations.set(owner.memberId, location);
  }
  return locations;
}

async function readLocalSettings(hostRoot: string | undefined, { dataDir }: DataLocation, next: NextStart | undefined) {
  const entries = await listServerEntries(hostRoot, dataDir);
  // Discovery knows only etcd.service.
  const otherUnit = next?.configured?.unit && next.configured.unit.name !== 'etcd.service' ? [next.configured] : [];
  return [...entries, ...otherUnit].flatMap(({ path: from, server: { pid, sources = {} } }): RawSettings[] => {
    const { flags = {}, environment, configFile } = sources;
    const isRunning = pid !== undefined;
    // A file without flags says nothing about the command line, which a wrapper script can build.
    const hasCommandLine = isRunning || Object.keys(flags).length > 0;
    const toSettings = (kind: SettingKind, values: EtcdSettings | undefined) =>
      values === undefined ? [] : [{ kind, from, values, isRunning }];
    return [
      ...toSettings('flag', hasCommandLine ? flags : undefined),
      ...toSettings('variable', environment),
      ...toSettings('config-key', configFile),
    ];
  });
}

/** With `--listen-client-http-urls`, the pages are on the port that serves the metrics instead of the endpoint. */
async function queryMember(member: MemberSample, members: readonly MemberSample[], needsV2: boolean, read: PageReader) {
  const { id, name, endpoint, status, metrics } = member;
  if (status === undefined || members.some((other) => other.id !== id && other.endpoint === endpoint)) return undefined;
  const metricsBase = metrics?.relay === undefined ? metrics?.from.replace(/\/metrics$/, '') : undefined;
  for (const base of new Set([endpoint, metricsBase ?? endpoint])) {
    const from = `${base}/debug/vars`;
    const [program = '', ...args] = parseCmdline((await read(from)) ?? '');
    const values = readFlags(args);
    // The page can come from a program that embeds or proxies etcd, or from another member behind a load balancer.
    const isServer = basename(program).startsWith('etcd') && (args[0] ?? '-').startsWith('-');
    if (!isServer || (values['config-file'] === undefined && (values.name ?? name) !== name)) continue;
    const settings: RawSettings[] = [{ kind: 'flag', from, values, isRunning: true }];
    return { settings, servesV2: needsV2 && (await read(`${base}/v2/stats/self`)) !== undefined };
  }
  return undefined;
}

/**
 * Validates a member's settings as the target release would. The running process counts as well as the files, because
 * an edit does not reach systemd before a daemon-reload. `commandLine` stands in for a process that cannot be read.
 */
export function listRejectedValues(
  next: NextStart | undefined,
  commandLine: EtcdSettings | undefined,
  target: string,
): UpgradeEvidence['rejected'] {
  const launches = [...new Set([next?.launch, next?.running])].filter((launch) => launch !== undefined);
  const local = launches.flatMap((launch) =>
    findRejectedValues(toEffectiveSettings(launch), target).map((value) => {
      const { kind = 'config-key', file = launch.configFile } = listSettingUses(launch, value.name)[0] ?? {};
      return { ...value, kind, file };
    }),
  );
  if (next?.running !== undefined || commandLine === undefined || commandLine['config-file']) return local;
  const remote = findRejectedValues({ values: commandLine, isConfigFile: false }, target);
  return [...local, ...remote.map((value) => ({ ...value, kind: 'flag' as const, file: undefined }))];
}

function toEffectiveSettings({ server }: Launch): EffectiveSettings {
  const { flags, environment = {}, configFile, config } = server.sources ?? {};
  if (configFile !== undefined) {
    const empty = Object.fromEntries((config?.emptyKeys ?? []).map((key) => [key, '']));
    return { values: { ...empty, ...configFile }, isConfigFile: true, nullKeys: config?.nullKeys };
  }
  // etcd ignores an empty variable.
  const variables = Object.entries(environment).filter(([, value]) => value !== '');
  return { values: { ...Object.fromEntries(variables), ...flags }, isConfigFile: false };
}
