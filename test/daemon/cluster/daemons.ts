import { afterAll, expect } from 'vitest';
import { type DaemonLogLine, type RunningDaemon, startDaemon } from '../../../lab/program/start-daemon.ts';
import { eventually } from '../../../lab/wait.ts';

/** Returns a function that starts a daemon. The daemons are killed after the calling file's tests. */
export function setUpDaemons() {
  const running: RunningDaemon[] = [];
  afterAll(async () => {
    for (const daemon of running.splice(0)) await daemon.stop('SIGKILL');
  });
  return async (...args: Parameters<typeof startDaemon>): Promise<RunningDaemon> => {
    const daemon = await startDaemon(...args);
    running.push(daemon);
    return daemon;
  };
}

/** Returns the occasions (`raised`, `repeated`, `cleared`, ...) that the daemon logged for one alert, in order. */
export const listAlertOccasions = (daemon: RunningDaemon, check: string, member: string): (string | undefined)[] =>
  daemon.lines.filter((line) => isAlertLine(line, check, member)).map(({ occasion }) => occasion);

export const isAlertLine = (
  line: DaemonLogLine,
  check: string,
  member: string,
  state?: DaemonLogLine['state'],
): boolean => line.check === check && line.member === member && (state === undefined || line.state === state);

/** Waits until the daemon has taken `count` more samples. Use it before asserting that something was not reported. */
export async function waitForSamples(daemon: RunningDaemon, count: number): Promise<void> {
  const readTotal = async () => {
    const metrics = await (await fetch(`${daemon.url}/metrics`)).text();
    return Number(/^etcdoc_samples_total (\d+)$/m.exec(metrics)?.[1]);
  };
  const target = (await readTotal()) + count;
  await eventually(async () => (await readTotal()) >= target, {
    label: `${count} samples`,
    intervalMs: 500,
  });
}

/** Waits until /health, its status code and /metrics all agree that the alert is firing, or that it is not. */
export async function waitForAlertOnPages(
  daemon: RunningDaemon,
  check: string,
  member: string,
  isFiring: boolean,
): Promise<void> {
  // The pages are fetched in sequence, so an alert that changes in between shows on only one. Retry in that case.
  const attempt = () => expectPagesAgree(daemon, check, member, isFiring).then(() => true);
  await eventually(attempt, { label: `${check} of ${member} on the pages: ${isFiring}` });
}

async function expectPagesAgree(
  daemon: RunningDaemon,
  check: string,
  member: string,
  isFiring: boolean,
): Promise<void> {
  const health = await fetch(`${daemon.url}/health`);
  const { status, alerts } = (await health.json()) as {
    status: string;
    alerts: { check: string; member: string; severity: string }[];
  };
  const metrics = await (await fetch(`${daemon.url}/metrics`)).text();
  const active = metrics.split('\n').filter((line) => line.startsWith('etcdoc_alert_active{'));
  const matching = active.filter((line) => line.includes(`check="${check}"`) && line.includes(`member="${member}"`));
  expect(alerts.some((alert) => alert.check === check && alert.member === member)).toBe(isFiring);
  expect(matching.length).toBe(isFiring ? 1 : 0);
  expect(active.length).toBe(alerts.length);
  const critical = alerts.some(({ severity }) => severity === 'critical');
  expect({ status, code: health.status }).toEqual(
    critical ? { status: 'unhealthy', code: 503 } : { status: 'healthy', code: 200 },
  );
}
