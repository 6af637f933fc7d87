import { getShownReading, hasNoQuota, type Reading } from '../../model/core/reading.ts';
import { isBreached, withSeverityMarker } from '../../model/core/severity.ts';
import { answerLabels, getDrain } from '../../model/maintenance/can-drain.ts';
import { measureRttSpread } from '../../model/metrics/distributions.ts';
import { computeQuantile } from '../../model/metrics/quantile.ts';
import type { Levels } from '../../model/metrics/registry/entry.ts';
import { hostMetrics } from '../../model/metrics/registry/host.ts';
import { type MetricId, metricRegistry } from '../../model/metrics/registry.ts';
import { findBreachedLevel, getMetricLevels } from '../../model/metrics/thresholds.ts';
import { type Access, getMetricsRoute, getUniqueLabel, isStatusDenied } from '../../model/sample/access.ts';
import { getAlarmName, noMemberId } from '../../model/sample/alarms.ts';
import type { ErrorKind, MetricsSample } from '../../model/sample/sample.ts';
import { describeControlPlane } from '../../model/view/nodes/control-plane.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { formatCount, formatInteger, formatSeconds, formatValue } from '../../util/format.ts';
import { sum } from '../../util/math.ts';
import { formatDayTime } from '../../util/time.ts';
import { backKey, scrollKeys } from '../keys/key.ts';
import type { Display, Line, PaneContext, Tone } from '../pane.ts';
import type { OverlayProps, OverlayRecord } from '../records.ts';
import type { NoFields } from '../state.ts';
import { formatBare, formatDiskLatency, formatElapsed, formatMissing } from '../widgets/format.ts';
import { drawMemberEvent, listMemberEvents } from '../widgets/member-events.ts';
import { cell, drawTwoBlocks, row, sanitize, span } from '../widgets/row.ts';
import { drawMemberReason } from './member-reason.ts';
import { backToPanes, drawFields, drawPage, type PageField } from './page.ts';

declare module '../state.ts' {
  interface OverlayStates {
    detail: NoFields;
  }
}

export const detailOverlay: OverlayRecord<'detail'> = {
  opener: undefined,
  draw: drawMemberDetail,
  keys: () => [backKey, ...scrollKeys],
  back: backToPanes,
};

const maxRecentEvents = 5;
const maxEvents = 20;

/** Shows everything about the selected member, from the reason for its state down to its identity. */
function drawMemberDetail(props: OverlayProps): Line[] {
  const { view, state, columns, display } = props;
  const member = view.members.find(({ id }) => id === state.selectedId) ?? view.members[0];
  if (member === undefined)
    return drawPage('Member', [row(columns, [span('no member is known yet', 'dim')])], 0, props);
  const drawSections = (fields: Readonly<Record<string, readonly PageField[]>>, width: number) =>
    Object.entries(fields).flatMap(([heading, section]) =>
      section.length === 0 ? [] : [row(width, [span(heading, 'bold')]), ...drawFields(section, width)],
    );
  const left = {
    'Raft and database': [...listStateFields(member, view, display), ...listRaftFields(member, display)],
    Process: listProcessFields(member, props),
    'Kubernetes control plane': listControlPlaneFields(view, display),
  };
  const right = {
    'Mean peer RTT': listPeerFields(member, props),
    Host: [...listNodeFields(member, view, display), ...listHostFields(member, display)],
    Connection: listAccessFields(member, props),
  };
  const entries = listMemberEvents(props, member.id);
  const drawEventRange = (from: number, to: number) =>
    entries.slice(from, to).flatMap((entry) => drawMemberEvent(entry(), columns, display));
  const [recent, earlier] = [drawEventRange(0, maxRecentEvents), drawEventRange(maxRecentEvents, maxEvents)];
  if (entries.length > maxEvents) earlier.push(row(columns, [span('  older events are in the event log', 'dim')]));
  const lines: Line[] = [
    ...drawMemberReason(member, props),
    row(columns, [span('Recent events', 'bold')]),
    ...(recent.length > 0 ? recent : [row(columns, [span('  none', 'dim')])]),
    ...drawTwoBlocks(columns, 110, (width) => [drawSections(left, width), drawSections(right, width)]),
    ...drawLatencies(member, props),
    ...(earlier.length > 0 ? [row(columns, [span('Earlier events', 'bold')]), ...earlier] : []),
    ...drawSections({ Identity: listIdentityFields(member, view, display) }, columns),
  ];
  const name = getUniqueLabel(
    view.members.map(({ sample }) => sample),
    member.sample,
  );
  const title = `Member ${sanitize(name, display)}${member.role === 'unknown' ? '' : `, ${member.role}`}`;
  return drawPage(title, lines, state.overlayScroll ?? 0, props);
}

function listPeerFields(member: MemberView, { view, display, host: { monitor }, state }: OverlayProps): PageField[] {
  return view.members
    .filter(({ id }) => id !== member.id)
    .map((peer) => {
      const { value, observations, level } = view.rtt[member.id]?.[peer.id] ?? {};
      const count = observations === undefined ? '' : `  over ${observations} probes`;
      const spread = measureRttSpread(monitor, state.paused ?? monitor.newest, member.id, peer.id);
      const range = spread
        ? `; recently ${formatSeconds(spread.min)} to ${formatSeconds(spread.max)}, standard deviation ${formatSeconds(spread.deviation)}`
        : '';
      return [
        sanitize(peer.label, display),
        value === undefined ? '-' : withSeverityMarker(`${(value * 1000).toFixed(1)} ms`, level) + count + range,
      ];
    });
}

const quantiles = [0.5, 0.9, 0.99, 0.999];

/** Draws the quantiles and buckets of both disk histograms, side by side if they fit. The p99 is that of the table. */
function drawLatencies({ readings }: MemberView, { columns, view }: OverlayProps): Line[] {
  const draw = (metric: MetricId, title: string, width: number) => {
    // Values have an alert's color only while the member's reading has it too.
    const levels = isBreached(readings[metric].level) ? getMetricLevels(view, metric) : undefined;
    return drawHistogram(levels, title, getShownReading(readings[metric]), width);
  };
  return drawTwoBlocks(columns, 110, (width) => [
    draw('walFsyncP99', 'WAL fsync', width),
    draw('backendCommitP99', 'backend commit', width),
  ]);
}

function drawHistogram(levels: Levels | undefined, title: string, reading: Reading, columns: number): Line[] {
  const histogram = reading.value === undefined ? undefined : reading.buckets;
  if (!histogram) return [row(columns, [span(title, 'bold'), span('  no observations in the window', 'dim')])];
  const { bounds, counts } = histogram;
  const total = sum(counts);
  const caption = `${formatCount(total)} observations in ${formatElapsed(reading.windowSeconds)}${total < 100 ? ' (small sample)' : ''}`;
  const head = row(columns, [span(title, 'bold'), span(`  ${caption}`, 'dim')]);
  const quantileSpans = quantiles.flatMap((q) => {
    const value = computeQuantile(histogram, q)?.value;
    return [
      span(`  p${q * 100} `, 'dim'),
      value === undefined ? span('-') : span(formatDiskLatency(value), pickTone(value, levels)),
    ];
  });
  const first = counts.findIndex((count) => count > 0);
  const last = counts.findLastIndex((count) => count > 0);
  const maxCount = Math.max(...counts);
  const buckets = counts.slice(Math.max(0, first), last + 1).map((count, offset) => {
    const bucket = Math.max(0, first) + offset;
    const low = bucket === 0 ? 0 : (bounds[bucket - 1] ?? 0);
    const high = bounds[bucket] ?? Number.POSITIVE_INFINITY;
    const barWidth = Math.max(0, columns - 30);
    const bar = '#'.repeat(count > 0 ? Math.max(1, Math.round((count / maxCount) * barWidth)) : 0);
    return row(columns, [
      cell(`${formatBoundMs(low)} to ${formatBoundMs(high)} ms`, 18, 'dim', 'right'),
      cell(formatCount(count), 8, 'plain', 'right'),
      span('  '),
      span(bar, pickTone(low, levels)),
    ]);
  });
  return [head, row(columns, quantileSpans), ...buckets];
}

const pickTone = (value: number, levels: Levels = {}): Tone => findBreachedLevel(value, levels)?.severity ?? 'plain';

function formatBoundMs(seconds: number): string {
  return Number.isFinite(seconds) ? formatBare(seconds, 'seconds').replace(/\.0$/, '') : 'inf';
}

function listStateFields(member: MemberView, view: ClusterView, display: Display): PageField[] {
  const { status } = member.sample;
  const alarms = view.alarms.filter(({ memberId }) => [member.id, noMemberId].includes(memberId)).map(getAlarmName);
  const { answer, reasons, caveats } = getDrain(view, member);
  return [
    ['safe to drain', sanitize(`${answerLabels[answer]}, ${[...reasons, ...caveats].join('; ')}`, display)],
    ['alarms', alarms.join(', ') || (status ? 'none' : 'unknown')],
    ['reported errors', status ? joinValues(status.errors, display) || 'none' : ''],
  ];
}

function listIdentityFields(member: MemberView, view: ClusterView, display: Display): PageField[] {
  const { sample } = member;
  const storage = sample.status?.storageVersion;
  return [
    [
      'id',
      `${sanitize(member.id, display)}${view.clusterId ? ` in cluster ${sanitize(view.clusterId, display)}` : ''}`,
    ],
    ['version', `${sanitize(member.version, display)}${storage ? ` (storage ${sanitize(storage, display)})` : ''}`],
    ['client URLs', joinValues(sample.clientUrls, display)],
    ['peer URLs', joinValues(sample.peerUrls, display)],
  ];
}

function listNodeFields({ sample }: MemberView, { at }: ClusterView, display: Display): PageField[] {
  const { node, nodeProblem } = sample;
  if (node === undefined) return nodeProblem === undefined ? [] : [['node', sanitize(nodeProblem, display)]];
  const { name, cordoned, ready, kubeletAt } = node;
  const parts = [
    sanitize(name, display),
    cordoned && 'cordoned',
    ready !== undefined && (ready ? 'ready' : 'not ready'),
    kubeletAt !== undefined && `kubelet last seen ${formatElapsed(Math.max(0, at - kubeletAt) / 1000)} ago`,
  ];
  return [['node', parts.filter(Boolean).join(', ')]];
}

function listAccessFields(member: MemberView, { display, now }: PaneContext): PageField[] {
  const { sample } = member;
  const { statusError, tunnelError, linearizable, servingCertNotAfter } = sample;
  const status = sample.status
    ? `responded in ${formatValue(sample.status.rttSeconds, 'seconds')}`
    : formatError(statusError, display);
  let read = 'not queried';
  if (linearizable?.seconds !== undefined) read = formatValue(linearizable.seconds, 'seconds');
  else if (linearizable !== undefined) read = formatError(linearizable.error, display);
  const age = linearizable === undefined ? '' : `, ${formatElapsed((now - linearizable.at) / 1000)} ago`;
  return [
    ['access', formatAccess(member)],
    ['endpoint', sanitize(sample.endpoint, display)],
    ['gRPC status', status],
    ['linearizable read', `${read}${age}`],
    ['metrics', formatScrape(member, display)],
    ...(tunnelError ? [['port-forward', sanitize(tunnelError.text, display)] satisfies PageField] : []),
    ['last response', member.ageSeconds === undefined ? 'never' : `${formatElapsed(member.ageSeconds)} ago`],
    ['serving certificate', formatCertExpiry(servingCertNotAfter, now)],
  ];
}

function listRaftFields(member: MemberView, display: Display): PageField[] {
  const status = member.sample.status;
  const index = status
    ? `${formatInteger(status.raftIndex)}  applied ${formatInteger(status.appliedIndex)}  term ${status.term}`
    : '';
  return [
    ['raft index', index],
    ['revision', status ? formatInteger(status.revision) : ''],
    ['leader id', sanitize(status?.leaderId, display)],
    ...listMetricFields(member, ['raftIndexLag', 'applyBacklog', 'applyLagSeconds']),
    ...listMetricFields(member, ['dbSizeBytes', 'dbInUseBytes', 'quotaBytes', 'quotaUsedRatio']),
  ];
}

function listProcessFields(member: MemberView, { now }: PaneContext): PageField[] {
  const uptime =
    member.startedAt === undefined ? member.readings.uptimeSeconds?.value : (now - member.startedAt) / 1000;
  const since = member.startedAt === undefined ? '' : ` since ${formatDayTime(member.startedAt)}`;
  return [
    ['uptime', uptime === undefined ? '' : `${formatElapsed(uptime)}${since}`],
    ...listMetricFields(member, ['cpuCores', 'residentBytes', 'openFdsRatio']),
  ];
}

const hostMetricIds = Object.keys(hostMetrics) as readonly MetricId[];

function listHostFields(member: MemberView, display: Display): PageField[] {
  const { host } = member.sample;
  if (host === undefined) return [['source', 'none: needs etcdoc on that host']];
  const source = host.from ? formatDaemon(host.from, display) : 'local';
  const measured = hostMetricIds.filter((id) => member.readings[id].value !== undefined);
  return [['source', source], ...listMetricFields(member, measured)];
}

/** The API servers, scheduler and controller manager. Empty if etcd holds no leases for them. */
const listControlPlaneFields = ({ controlPlane, at }: ClusterView, display: Display): PageField[] =>
  describeControlPlane(controlPlane, at).map(([title, text]) => [title, sanitize(text, display)]);

function listMetricFields(member: MemberView, metrics: readonly MetricId[]): PageField[] {
  return metrics.map((id) => {
    const reading = member.readings[id];
    const { title, unit } = metricRegistry[id];
    if (reading?.value === undefined || !Number.isFinite(reading.value)) {
      const reason = formatMissing(reading?.unknown);
      if (reason !== undefined && hasNoQuota(reading)) return [title, reason];
      return [title, reason ? `- (${reason})` : '-'];
    }
    const text = unit === 'cores' ? `${(reading.value * 100).toFixed(1)}%` : formatValue(reading.value, unit);
    return [title, withSeverityMarker(text, reading.level)];
  });
}

const accessLabels: Readonly<Record<Access, string>> = {
  full: 'full: gRPC and metrics',
  'api-only': 'api-only: gRPC is reachable, metrics are not',
  'metrics-only': 'metrics-only: metrics are reachable, gRPC is not',
  down: 'down: gRPC and metrics are unreachable',
  indirect: 'indirect: only its peers show that it runs',
};

function formatAccess({ access, sample }: MemberView): string {
  if (isStatusDenied(sample)) return `${access}: gRPC is reachable but rejects this user`;
  if (access === 'metrics-only' && sample.statusError === undefined) return 'metrics-only: gRPC is not queried';
  return sample.metrics && access === 'full' ? routeLabels[getMetricsRoute(sample.metrics)] : accessLabels[access];
}

const routeLabels: Readonly<Record<ReturnType<typeof getMetricsRoute>, string>> = {
  direct: accessLabels.full,
  daemon: 'full: gRPC, and metrics from the etcdoc daemon on its host',
  'port-forward': 'full: gRPC, and metrics through a Kubernetes port-forward',
};

function formatScrape({ sample: { metrics, metricsError }, relayAgeSeconds }: MemberView, display: Display): string {
  if (metrics === undefined) return formatError(metricsError, display) || 'unavailable';
  const source = formatMetricsSource(metrics, relayAgeSeconds, display);
  return `${source} (${formatValue(metrics.bytes, 'bytes')} in ${formatValue(metrics.seconds, 'seconds')})`;
}

/** Relayed metrics also name the daemon, their age and the URL that the daemon scrapes. */
function formatMetricsSource({ from, relay }: MetricsSample, ageSeconds: number | undefined, display: Display): string {
  if (relay === undefined) return sanitize(from, display);
  if (relay.pod !== undefined) return sanitize(`a port-forward to pod ${relay.pod}, ${relay.from}`, display);
  const daemon = `${formatDaemon(from, display)}, ${formatElapsed(ageSeconds)} old`;
  return `${daemon}; it scrapes ${sanitize(relay.from, display)} every ${formatElapsed(relay.everySeconds)}`;
}

const formatDaemon = (url: string, display: Display): string =>
  `the etcdoc daemon at ${sanitize(URL.parse(url)?.host ?? url, display)}`;

function formatCertExpiry(notAfter: number | undefined, now: number): string {
  if (notAfter === undefined) return 'unknown';
  const seconds = (notAfter - now) / 1000;
  return `${seconds > 0 ? `expires in ${formatElapsed(seconds)}` : `EXPIRED ${formatElapsed(-seconds)} ago`}, ${formatDayTime(notAfter)}`;
}

/** Only an error without any response is called unreachable. */
const errorLabels: Readonly<Record<ErrorKind, string>> = {
  refused: 'unreachable',
  dns: 'unreachable',
  reset: 'connection lost',
  timeout: 'timed out',
  tls: 'TLS error',
  auth: 'access denied',
  rpc: 'gRPC error',
  http: 'HTTP error',
  parse: 'invalid response',
  'too-large': 'response too large',
  'cluster-mismatch': 'wrong cluster',
  unstarted: 'not started',
  local: 'local error',
  address: 'address unknown',
  other: 'failed',
};

function formatError(error: { readonly kind: ErrorKind; readonly text: string } | undefined, display: Display): string {
  return error ? `${errorLabels[error.kind]}: ${sanitize(error.text, display)}` : '';
}

function joinValues(texts: readonly string[], display: Display): string {
  return texts.map((text) => sanitize(text, display)).join('  ');
}
