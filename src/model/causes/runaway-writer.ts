import { formatBytes, formatPerSecond, formatRatio } from '../basics/format.ts';
import { hasNoQuota } from '../basics/reading.ts';
import { onHost } from '../basics/step.ts';
import { isRepeating, runawayRate } from '../checks/unusual-writes.ts';
import { rateOverTime, rateText } from '../history/rate-over-time.ts';
import { mostObjects } from '../sample/writes-sample.ts';
import { mainWriter, writerShare, writerText } from '../view/main-writer.ts';
import { revisionOf } from '../view/revision.ts';
import type { MemberView } from '../view/view.ts';
import type { WriterView } from '../view/writes-view.ts';
import { type CauseRow, detail } from './cause-row.ts';
import { findingsOf, highestReading } from './evidence.ts';
import { limitObjects, limitRate } from './limit-client.ts';
import { loadChecks } from './overload.ts';
import { stopWriter } from './who-writes.ts';

/** One client that writes far more than usual. */
export const runawayWriter: CauseRow = {
  id: 'runaway-writer',
  title: 'runaway writer',
  diagnostic: 'writers',
  reads: 'revisions per second now and before, putsPerSecond, dbGrowthBytesPerSecond',
  find: (context) => {
    const load = findingsOf(context, ['write-load']);
    const support = [...load, ...findingsOf(context, ['unusual-writes'])];
    const runaway = runawayRate(context.moment, context.alerts);
    const rate = runaway ?? rateOverTime(context.moment, revisionOf);
    const repeats = rate !== undefined && isRepeating(context.moment, rate);
    const jumped = runaway !== undefined;
    if (!jumped && load.every(({ severity }) => severity === 'info')) return [];
    const leader = context.view.members.find(({ role }) => role === 'leader');
    const growth = highestReading(context.view.members, 'dbGrowthBytesPerSecond');
    const fed = highestReading(context.view.members, 'clientReceivedBytesPerSecond');
    const writer = mainWriter(context.moment);
    const stop = stopWriter(context, writer);
    const connected = fed && onHost(fed.member, 'etcdoc diagnose clients', 'shows the connected clients');
    const usual = rate && formatPerSecond(rate.usual);
    return {
      confidence: jumped ? (load.length > 0 ? 'high' : 'medium') : 'low',
      severity: 'warning',
      headline: writer
        ? `${writerText(writer)}: ${writerShare(writer)}.`
        : jumped
          ? `The write rate is ${formatPerSecond(runaway.now)}, up from ${usual}.`
          : `The write rate is above ${load.some(({ isOwnLimit }) => isOwnLimit) ? 'your threshold' : 'what etcd is designed for'}.`,
      brief: writer && writerText(writer),
      effect: 'Reads and writes work. Every write grows the database.',
      support,
      consequences: [...loadChecks, 'growth-forecast'],
      evidence: [
        writer && usual !== undefined && `the usual rate is ${usual}`,
        writer && keysText(writer, repeats),
        leader && quotaText(leader),
        detail(rate && rateText(rate, formatPerSecond, ' revisions')),
        detail(load[0]?.text),
        detail(fed && `${fed.member.label} receives the most client traffic, ${formatBytes(fed.value)}/s`),
        detail(growth && growth.value > 0 && `the database grows by ${formatBytes(growth.value * 60)}/min`),
      ],
      steps: [
        ...(stop.length > 0
          ? [...stop, detail(connected)]
          : [
              leader && context.commands.writers(leader),
              connected,
              'Throttle or stop that client before the database is full',
            ]),
        ...limitRate(context),
        ...(repeats ? [] : limitObjects(context)),
      ],
    };
  },
};

/** An object that is written so often is written again and again, whatever the number of keys says. */
const oftenPerSecond = 0.5;

/** "50 objects again and again, such as /registry/configmaps/ci/labels-7" */
function keysText({ objects, keys: [first] }: WriterView, repeats: boolean): string | undefined {
  if (first === undefined) return undefined;
  const some = objects >= mostObjects ? `${mostObjects} objects or more` : `${objects} objects`;
  const count = repeats || first.writesPerSecond >= oftenPerSecond ? `${some} repeatedly` : some;
  return objects === 1 ? `always the same object: ${first.key}` : `${count}, such as ${first.key}`;
}

function quotaText({ readings }: MemberView): string {
  const { value } = readings.quotaUsedRatio;
  if (hasNoQuota(readings.quotaUsedRatio)) return 'no quota is set: the database can fill the disk';
  return `${value === undefined ? 'an unknown share' : formatRatio(value)} of the quota is used`;
}
