import { formatRatio } from '../basics/format.ts';
import { lastReading } from '../metrics/past-readings.ts';
import { registry } from '../metrics/registry.ts';
import { exceededBound } from '../metrics/thresholds.ts';
import type { Check } from './check.ts';

/** etcd needs a file twice a minute, and ends then. */
const longestSeconds = 90;

/** etcd needs a file descriptor to count them: when the number leaves its page after it was high, none is left. */
export const withFilesUsedUp = (check: Check): Check => ({
  ...check,
  ofMember: (member, context, facts) => {
    if (member.readings.openFdsRatio.unknown?.reason !== 'not-exposed') return check.ofMember?.(member, context, facts);
    const value = lastReading(context.moment, member.id, 'openFdsRatio', longestSeconds);
    if (value === undefined || !exceededBound(value, context.levelsOf('openFdsRatio') ?? {})) return undefined;
    const { remedy = '', source = '' } = registry.openFdsRatio.check ?? {};
    const text = `out of file descriptors (${formatRatio(value)} were in use at the last reading)`;
    return { severity: 'critical', value, unit: 'ratio', text, remedy, source };
  },
});
