import { dayTime } from '../../model/basics/clock.ts';
import { formatCount, formatInteger, formatSeconds, formatValue } from '../../model/basics/format.ts';
import { hasNoQuota } from '../../model/basics/reading.ts';
import { isBeyondBound, withSeveritySign } from '../../model/basics/severity.ts';
import { type HistogramWindow, histogramWindow, roundTripSpread } from '../../model/metrics/histogram-window.ts';
import { quantileOf } from '../../model/metrics/quantile.ts';
import { hostMetrics } from '../../model/metrics/registry/host.ts';
import { type Levels, type MetricId, registry } from '../../model/metrics/registry.ts';
import { boundsOf, exceededBound } from '../../model/metrics/thresholds.ts';
import { type Access, labelAmong, refusesStatus } from '../../model/sample/access.ts';
import { alarmName, noMember } from '../../model/sample/alarms.ts';
import type { MetricsSample } from '../../model/sample/sample.ts';
import { controlPlaneLines } from '../../model/view/control-plane.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import type { Line, Look, PaneContext, Tone } from '../pane.ts';
import { entryLines, eventEntries } from '../widgets/event-entries.ts';
import { duration, figure, unknownWords } from '../widgets/figure.ts';
import { cell, foreign, row, span, twoBlocks } from '../widgets/row.ts';
import { type Field, fieldLines, type OverlayProps, page } from './overlay.ts';

const maxRecentEvents = 5;
const maxEvents = 20;

/** Shows everything about the selected member, starting with its state and recent events. */
export function detailLines(props: OverlayProps): Line[] {
  const { view, state, columns, look } = props;
  const member = view.members.find(({ id }) => id === state.selected) ?? view.members[0];
  if (member === undefined) return page('Member', [row(columns, [span('no member is known yet', 'dim')])], 0, props);
  const drawSections = (fields: Readonly<Record<string, readonly Field[]>>, width: number) =>
    Object.entries(fields).flatMap(([heading, section]) =>
      section.length === 0 ? [] : [row(width, [span(heading, 'bold')]), ...fieldLines(section, width)],
    );
  const left = {
    Identity: identityFields(member, view, look),
    'Raft and database': raftFields(member, look),
    'Kubernetes control plane': controlPlaneFields(view, look),
  };
  const right = {
    Connection: accessFields(member, props),
    Process: processFields(member, props),
    'Mean peer RTT': listPeerFields(member, props),
    Host: hostFields(member, look),
  };
  const entries = eventEntries(props, member.id);
  const drawEventRange = (from: number, to: number) =>
    entries.slice(from, to).flatMap((entry) => entryLines(entry(), columns, look));
  const [recent, earlier] = [drawEventRange(0, maxRecentEvents), drawEventRange(maxRecentEvents, maxEvents)];
  const lines: Line[] = [
    ...fieldLines(stateFields(member, view, look), columns),
    row(columns, [span('Recent events', 'bold')]),
    ...(recent.length > 0 ? recent : [row(columns, [span('  none', 'dim')])]),
    ...twoBlocks(columns, 110, (width) => [drawSections(left, width), drawSections(right, width)]),
    ...drawLatencies(member, props),
    ...(earlier.length > 0 ? [row(columns, [span('Earlier events', 'bold')]), ...earlier] : []),
  ];
  const samples = view.members.map(({ sample }) => sample);
  const title = `Member ${foreign(labelAmong(samples, member.sample), look)}`;
  return page(title, lines, state.overlayScroll ?? 0, props);
}

function listPeerFields(member: MemberView, { view, look, host: { monitor }, state }: OverlayProps): Field[] {
  return view.members
    .filter(({ id }) => id !== member.id)
    .map((peer) => {
      const { value, observations, level } = view.rtt[member.id]?.[peer.id] ?? {};
      const seen = observations === undefined ? '' : `  of ${observations} observations`;
      const spread = roundTripSpread(monitor, state.paused ?? monitor.newest, member.id, peer.id);
      const range = spread
        ? `; recently ${formatSeconds(spread.least)} to ${formatSeconds(spread.most)}, standard deviation ${formatSeconds(spread.deviation)}`
        : '';
      return [
        foreign(peer.label, look),
        value === undefined ? '-' : withSeveritySign(`${(value * 1000).toFixed(1)} ms`, level) + seen + range,
      ];
    });
}

const quantiles = [0.5, 0.9, 0.99, 0.999];
const families = [
  ['walFsyncP99', 'WAL fsync', 'etcd_disk_wal_fsync_duration_seconds'],
  ['backendCommitP99', 'backend commit', 'etcd_disk_backend_commit_duration_seconds'],
] as const;

/** Draws the quantiles and buckets of both disk histograms, side by side if they fit. */
function drawLatencies(member: MemberView, props: OverlayProps): Line[] {
  const { columns, host, state, view } = props;
  const { monitor } = host;
  const sampleNumber = state.paused ?? monitor.newest;
  const drawFamily = ([metric, title, family]: (typeof families)[number], width: number) => {
    const window = histogramWindow(monitor, member.id, family, view.windowSeconds, sampleNumber);
    // Values have an alert's color only while the member's reading has it too.
    const levels = isBeyondBound(member.readings[metric].level) ? boundsOf(view, metric) : undefined;
    return drawHistogram(levels, title, window, width);
  };
  return twoBlocks(columns, 110, (width) => [drawFamily(families[0], width), drawFamily(families[1], width)]);
}

function drawHistogram(
  levels: Levels | undefined,
  title: string,
  window: HistogramWindow | undefined,
  columns: number,
): Line[] {
  if (!window) return [row(columns, [span(title, 'bold'), span('  no observations in the window', 'dim')])];
  const { bounds, counts } = window.buckets;
  const total = counts.reduce((sum, count) => sum + count, 0);
  const head = row(columns, [
    span(title, 'bold'),
    span(`  ${formatCount(total)} observations in ${duration(window.seconds)}${total < 100 ? ', few' : ''}`, 'dim'),
  ]);
  const values = quantiles.map((q) => quantileOf(window.buckets, q)?.value);
  const quantileSpans = quantiles.flatMap((q, index) => {
    const value = values[index];
    return [
      span(`  p${q * 100} `, 'dim'),
      value === undefined ? span('-') : span(formatSeconds(value), pickTone(value, levels)),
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
      cell(`${formatBound(low)} to ${formatBound(high)} ms`, 18, 'dim', 'right'),
      cell(formatCount(count), 8, 'plain', 'right'),
      span('  '),
      span(bar, pickTone(low, levels)),
    ]);
  });
  return [head, row(columns, quantileSpans), ...buckets];
}

const pickTone = (value: number, levels: Levels = {}): Tone => exceededBound(value, levels)?.severity ?? 'plain';

/** Formats a bucket's exact bound in ms. */
function formatBound(seconds: number): string {
  return Number.isFinite(seconds) ? figure(seconds, 'seconds').replace(/\.0$/, '') : 'inf';
}

export function stateFields(member: MemberView, view: ClusterView, look: Look): Field[] {
  const alarms = view.alarms.filter(({ memberId }) => [member.id, noMember].includes(memberId)).map(alarmName);
  return [
    ['state', `${member.health}${member.trouble ? `: ${foreign(member.trouble, look)}` : ''}`],
    ['role', member.role],
    ...listNodeFields(member, view, look),
    ['alarms', alarms.join(', ') || (member.sample.status ? 'none' : 'unknown')],
  ];
}

export function identityFields(member: MemberView, view: ClusterView, look: Look): Field[] {
  const { sample } = member;
  const storage = sample.status?.storageVersion;
  return [
    ['id', `${foreign(member.id, look)}${view.clusterId ? ` in cluster ${foreign(view.clusterId, look)}` : ''}`],
    ['version', `${foreign(member.version, look)}${storage ? ` (storage ${foreign(storage, look)})` : ''}`],
    ['client URLs', joinValues(sample.clientUrls, look)],
    ['peer URLs', joinValues(sample.peerUrls, look)],
    ['Status errors', sample.status ? joinValues(sample.status.errors, look) || 'none' : ''],
  ];
}

function listNodeFields({ sample: { node, nodeProblem } }: MemberView, { at }: ClusterView, look: Look): Field[] {
  if (node === undefined) return nodeProblem === undefined ? [] : [['node', foreign(nodeProblem, look)]];
  const { name, cordoned, ready, kubeletAt } = node;
  const parts = [
    foreign(name, look),
    cordoned && 'cordoned',
    ready !== undefined && (ready ? 'ready' : 'not ready'),
    kubeletAt !== undefined && `kubelet last seen ${duration(Math.max(0, at - kubeletAt) / 1000)} ago`,
  ];
  return [['node', parts.filter(Boolean).join(', ')]];
}

export function accessFields(member: MemberView, { look, now }: PaneContext): Field[] {
  const { sample } = member;
  const { metrics, statusError, metricsError, linearizable, servingCertNotAfter } = sample;
  const status = sample.status
    ? `responded in ${formatValue(sample.status.rttSeconds, 'seconds')}`
    : formatError(statusError, look);
  const read =
    linearizable === undefined
      ? 'not queried'
      : linearizable.seconds === undefined
        ? formatError(linearizable.error, look)
        : formatValue(linearizable.seconds, 'seconds');
  const age = linearizable === undefined ? '' : `, ${duration((now - linearizable.at) / 1000)} ago`;
  return [
    ['access', formatAccess(member)],
    ['endpoint', foreign(sample.endpoint, look)],
    ['Status', status],
    ['linearizable read', `${read}${age}`],
    [
      'metrics from',
      metrics
        ? `${formatMetricsSource(metrics, member.relayAgeSeconds, look)}  ${formatValue(metrics.bytes, 'bytes')} in ${formatValue(metrics.seconds, 'seconds')}`
        : ['nowhere', formatError(metricsError, look)].filter(Boolean).join(': '),
    ],
    ['last response', member.ageSeconds === undefined ? 'never' : `${duration(member.ageSeconds)} ago`],
    ['serving certificate', formatCertExpiry(servingCertNotAfter, now)],
  ];
}

export function raftFields(member: MemberView, look: Look): Field[] {
  const status = member.sample.status;
  const index = status
    ? `${formatInteger(status.raftIndex)}  applied ${formatInteger(status.appliedIndex)}  term ${status.term}`
    : '';
  return [
    ['raft index', index],
    ['revision', status ? formatInteger(status.revision) : ''],
    ['leader id', foreign(status?.leaderId, look)],
    ...listMetricFields(member, [
      'raftIndexLag',
      'applyBacklog',
      'dbSizeBytes',
      'dbInUseBytes',
      'quotaBytes',
      'quotaUsedRatio',
    ]),
  ];
}

export function processFields(member: MemberView, { now }: PaneContext): Field[] {
  const uptime =
    member.startedAt === undefined ? member.readings.uptimeSeconds?.value : (now - member.startedAt) / 1000;
  const since = member.startedAt === undefined ? '' : ` since ${dayTime(member.startedAt)}`;
  return [
    ['uptime', uptime === undefined ? '' : `${duration(uptime)}${since}`],
    ...listMetricFields(member, ['cpuCores', 'residentBytes', 'openFdsRatio']),
  ];
}

const hostMetricIds = Object.keys(hostMetrics) as readonly MetricId[];

export function hostFields(member: MemberView, look: Look): Field[] {
  const { host } = member.sample;
  if (host === undefined) return [['not read', 'needs etcdoc on that host']];
  const daemon = host.from && `the etcdoc daemon at ${foreign(URL.parse(host.from)?.host ?? host.from, look)}`;
  const measured = hostMetricIds.filter((id) => member.readings[id].value !== undefined);
  return [['read', daemon ? `by ${daemon}` : 'here'], ...listMetricFields(member, measured)];
}

/** The API servers, scheduler and controller manager. Empty if etcd holds no leases for them. */
export const controlPlaneFields = ({ controlPlane, at }: ClusterView, look: Look): Field[] =>
  controlPlaneLines(controlPlane, at).map(([title, text]) => [title, foreign(text, look)]);

function listMetricFields(member: MemberView, metrics: readonly MetricId[]): Field[] {
  return metrics.map((id) => {
    const reading = member.readings[id];
    const { title, unit } = registry[id];
    if (reading?.value === undefined || !Number.isFinite(reading.value)) {
      const reason = unknownWords(reading?.unknown);
      if (reason !== undefined && hasNoQuota(reading)) return [title, reason];
      return [title, reason ? `- (${reason})` : '-'];
    }
    const text = unit === 'cores' ? `${(reading.value * 100).toFixed(1)}%` : formatValue(reading.value, unit);
    return [title, withSeveritySign(text, reading.level)];
  });
}

const accessLabels: Readonly<Record<Access, string>> = {
  full: 'full: gRPC and metrics',
  'api-only': 'api-only: gRPC is reachable, metrics are not',
  'metrics-only': 'metrics-only: metrics are reachable, gRPC is not',
  down: 'down: gRPC and metrics are unreachable',
};

function formatAccess({ access, sample }: MemberView): string {
  if (refusesStatus(sample)) return `${access}: gRPC is reachable but rejects this user`;
  return sample.metrics?.relay && access === 'full' ? relayedLabel : accessLabels[access];
}

const relayedLabel = 'full: gRPC, and metrics from the etcdoc daemon on its host';

/** Relayed metrics also name the daemon, their age and the URL that the daemon scrapes. */
function formatMetricsSource({ from, relay }: MetricsSample, ageSeconds: number | undefined, look: Look): string {
  if (relay === undefined) return foreign(from, look);
  const daemon = `the etcdoc daemon at ${foreign(URL.parse(from)?.host ?? from, look)}, ${duration(ageSeconds)} old`;
  return `${daemon}; it scrapes ${foreign(relay.from, look)} every ${duration(relay.everySeconds)}`;
}

function formatCertExpiry(notAfter: number | undefined, now: number): string {
  if (notAfter === undefined) return 'not seen';
  const left = (notAfter - now) / 1000;
  return `${left > 0 ? `expires in ${duration(left)}` : `EXPIRED ${duration(-left)} ago`}, ${dayTime(notAfter)}`;
}

function formatError(error: { readonly kind: string; readonly text: string } | undefined, look: Look): string {
  return error ? `${error.kind}: ${foreign(error.text, look)}` : '';
}

function joinValues(texts: readonly string[], look: Look): string {
  return texts.map((text) => foreign(text, look)).join('  ');
}
