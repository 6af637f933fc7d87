import { describe, expect, test } from 'vitest';
import { makePage, startTimeMs } from '../../../../lab/samples/samples.ts';
import { simulateView } from '../views.ts';

describe('the causes in restart.ts', () => {
  test('count a pause of the same process as part of its run', () => {
    const away = (at: number) => (at >= 20 && at < 26) || (at >= 60 && at < 66);
    const makeStartTime = (at: number) =>
      at < 66 ? {} : { process_start_time_seconds: startTimeMs / 1000 + 66, process_cpu_seconds_total: at - 66 };
    const [cause] = simulateView(70, (at) => ({
      c: away(at) ? 'down' : { page: makePage(at, makeStartTime(at)) },
    })).causes;
    expect(cause?.evidence).toEqual(['restarted 4s ago', 'before that it ran for 58s']);
  });
});
