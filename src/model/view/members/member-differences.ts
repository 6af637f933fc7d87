import { formatValue, type Unit } from '../../../util/format.ts';
import { type MetricId, metricIds, metricRegistry } from '../../metrics/registry.ts';
import type { MemberView } from '../view.ts';

/** A way in which one member differs from all others. */
type Difference = {
  /** Settings and sizes are stable. Rates and latencies change with the load. */
  readonly kind: 'setting' | 'version' | 'size' | 'load';
  readonly metric?: MetricId;
  readonly text: string;
};

/** Compares a member with the others by its flags, its version and every metric in the registry. */
export function findDifferences(
  member: MemberView,
  members: readonly MemberView[],
  { withLoad = true }: { readonly withLoad?: boolean | undefined } = {},
): Difference[] {
  const others = members.filter(
    (other) => other.id !== member.id && other.access !== 'down' && other.access !== 'indirect',
  );
  if (others.length === 0) return [];
  const differences = compareFlags(member, others);
  const [version, ...moreVersions] = new Set(others.map((other) => other.version));
  if (member.version && version && moreVersions.length === 0 && version !== member.version)
    differences.push({ kind: 'version', text: `version ${member.version} (other members: ${version})` });
  for (const metric of withLoad ? comparedMetrics : sizeMetrics) {
    const baseline = findOutlierBaseline(member, others, metric);
    if (baseline === undefined) continue;
    const { title, unit } = metricRegistry[metric];
    const text = `${title} ${formatValue(member.readings[metric].value ?? 0, unit)} (other members: ${formatValue(baseline, unit)} at most)`;
    differences.push({ kind: sizeMetrics.includes(metric) ? 'size' : 'load', metric, text });
  }
  return differences;
}

const comparedMetrics = metricIds.filter(
  (metric) => !metricRegistry[metric].isIncomparable && !metricRegistry[metric].below,
);
const sizeMetrics = comparedMetrics.filter((metric) => ['bytes', 'count'].includes(metricRegistry[metric].unit));

/** A member is an outlier from this factor on. It spans two buckets of etcd's histograms, so it is not noise. */
export const outlierFactor = 4;

/** Smaller values are never outliers. */
const minOutlier: Readonly<Record<Unit, number>> = {
  seconds: 0.01,
  bytes: 256 * 2 ** 20,
  bytesPerSecond: 2 ** 20,
  perSecond: 50,
  count: 2000,
  entries: 500,
  ratio: 0.5,
  cores: 0.5,
};

/** The highest value of the other members, if this member is far above it. */
export function findOutlierBaseline(
  member: MemberView,
  others: readonly MemberView[],
  metric: MetricId,
): number | undefined {
  const { value = 0 } = member.readings[metric];
  if (value === 0 || value < minOutlier[metricRegistry[metric].unit]) return undefined;
  const values = others.flatMap((other) => (other === member ? [] : (other.readings[metric].value ?? [])));
  return values.length > 0 && value >= outlierFactor * Math.max(...values) ? Math.max(...values) : undefined;
}

/** Flags change between minor releases, so only members of the same version are compared. */
function compareFlags({ sample, version }: MemberView, others: readonly MemberView[]): Difference[] {
  const tuning = sample.flags?.tuning;
  const peerFlags = others.map((other) => (other.version === version ? other.sample.flags?.tuning : undefined));
  const [first] = peerFlags;
  if (tuning === undefined || first === undefined || peerFlags.includes(undefined)) return [];
  const diff = [...tuning.filter((flag) => !first.includes(flag)), ...first.filter((flag) => !tuning.includes(flag))];
  return [...new Set(diff.map((flag) => flag.split('=')[0]))].flatMap((name) => {
    const read = (flags: readonly string[] = []) =>
      flags.find((flag) => flag.startsWith(`${name}=`))?.split('=')[1] ?? 'not on the command line';
    if (peerFlags.some((flags) => read(flags) !== read(first))) return [];
    return { kind: 'setting', text: `--${name} is ${read(tuning)} (other members: ${read(first)})` };
  });
}
