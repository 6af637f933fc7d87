import { describe, expect, test } from 'vitest';
import { makeDaemonState } from '../../../lab/samples/daemon-states.ts';
import { makeHealthyView, makeTroubledView } from '../../../lab/samples/views.ts';
import { daemonPages } from '../../../src/daemon/http/pages.ts';
import { openTestListener } from './listeners.ts';

const get = async (url: string, init?: RequestInit) => {
  const response = await fetch(url, { redirect: 'error', ...init });
  return { status: response.status, headers: response.headers, text: await response.text() };
};

describe('/health', () => {
  const health = async (daemonState: ReturnType<typeof makeDaemonState>) => {
    const { url } = await openTestListener(daemonState);
    const { status, headers, text } = await get(`${url}/health`);
    expect(headers.get('content-type')).toBe('application/json; charset=utf-8');
    return { code: status, ...JSON.parse(text) };
  };

  test('is healthy with 200', async () => {
    expect(await health(makeDaemonState(makeHealthyView()))).toEqual({
      code: 200,
      status: 'healthy',
      last_check: '2026-11-21T14:00:10.000Z',
      alerts: [],
    });
  });

  test('is unhealthy with 503 and says why', async () => {
    const body = await health(makeDaemonState(makeTroubledView()));
    expect(body).toMatchObject({ code: 503, status: 'unhealthy' });
    expect(body.alerts).toContainEqual({
      check: 'wal-fsync-p99',
      metric: 'walFsyncP99',
      message: expect.stringMatching(/WAL fsync p99/),
      value: expect.closeTo(0.064, 2),
      threshold: 0.01,
      severity: 'warning',
      member: 'b\x1b[2Jb',
      since: '2026-11-21T14:00:02.000Z',
      cause: 'slow-disk',
    });
    expect(body.alerts.map(({ check }: { check: string }) => check)).toContain('member-down');
  });

  test('stays healthy with only a warning', async () => {
    const view = makeTroubledView();
    const daemonState = makeDaemonState({
      ...view,
      causes: view.causes.filter(({ severity }) => severity === 'warning'),
    });
    daemonState.firing = daemonState.firing.filter(({ severity }) => severity === 'warning');
    expect(daemonState.firing.length).toBeGreaterThan(0);
    expect(await health(daemonState)).toMatchObject({ code: 200, status: 'healthy' });
  });

  test('reflects the worst sustained cause', async () => {
    const daemonState = makeDaemonState(makeTroubledView());
    daemonState.firing = daemonState.firing.filter(({ severity }) => severity === 'warning');
    expect(daemonState.view?.causes[0]).toMatchObject({ severity: 'critical', since: expect.any(Number) });
    expect(await health(daemonState)).toMatchObject({ code: 503, status: 'unhealthy' });
  });

  test('is initializing with 503 before the first sample', async () => {
    expect(await health(makeDaemonState())).toEqual({
      code: 503,
      status: 'initializing',
      last_check: null,
      alerts: [],
    });
  });

  test.each([
    [
      'no sample came for more than three intervals',
      makeDaemonState(makeHealthyView(), { secondsSinceSample: () => 6.1 }),
    ],
    ['none came since the start', makeDaemonState(undefined, { secondsSinceSample: () => 6.1 })],
    [
      'the cluster is unreachable for a long time',
      makeDaemonState({ ...makeHealthyView(), freshness: { state: 'stale' } }),
    ],
  ])('is stale with 503 when %s', async (_, daemonState) => {
    expect(await health(daemonState)).toMatchObject({ code: 503, status: 'stale' });
  });
});

describe('the probes', () => {
  test('liveness depends only on the loop', async () => {
    const daemonState = makeDaemonState(
      { ...makeTroubledView(), freshness: { state: 'stale' } },
      { intervalSeconds: 15 },
    );
    const { url } = await openTestListener(daemonState);
    expect(await get(`${url}/livez`)).toMatchObject({ status: 200, text: 'ok\n' });
    daemonState.secondsSinceSample = () => 74;
    expect((await get(`${url}/livez`)).status).toBe(200);
    daemonState.secondsSinceSample = () => 76;
    expect((await get(`${url}/livez`)).status).toBe(503);
  });

  test('readiness requires a first sample, regardless of its content', async () => {
    const daemonState = makeDaemonState();
    const { url } = await openTestListener(daemonState);
    expect(await get(`${url}/readyz`)).toMatchObject({ status: 503, text: 'no sample yet\n' });
    daemonState.view = makeTroubledView();
    expect(await get(`${url}/readyz`)).toMatchObject({ status: 200, text: 'ok\n' });
  });
});

describe('/member', () => {
  test('serves the supplied page', async () => {
    let page: string | undefined;
    const { url } = await openTestListener(makeDaemonState(makeHealthyView()), { memberPage: () => page });
    expect(await get(`${url}/member`)).toMatchObject({ status: 503, text: expect.stringMatching(/^no sample .*\n$/) });
    page = '{"member":1}\n';
    expect(await get(`${url}/member`)).toMatchObject({ status: 200, text: page });
  });

  test('returns a generic one-sentence error on failure', async () => {
    const { url, traffic } = await openTestListener(makeDaemonState(makeHealthyView()), {
      memberPage: () => {
        throw new Error('secret');
      },
    });
    expect(await get(`${url}/member`)).toMatchObject({ status: 500, text: 'internal error\n' });
    expect(traffic.rejections.get('failed')).toBe(1);
  });
});

describe('/', () => {
  test('links to every page and shows the state and the members, without scripts', async () => {
    const { url } = await openTestListener(makeDaemonState(makeTroubledView('<script>alert(1)</script>')));
    const { status, headers, text } = await get(`${url}/`);
    expect(status).toBe(200);
    expect(headers.get('content-type')).toBe('text/html; charset=utf-8');
    expect(headers.get('content-security-policy')).toContain("default-src 'none'");
    for (const { path } of daemonPages) expect(text).toContain(`<a href="${path}">`);
    expect(text).toContain('etcdoc 9.9.9');
    expect(text).toMatch(/on node-1.*AT RISK<\/b> c is not responding.*>leader<.*>HUNG<.*cluster cdf818194e3a8c32/s);
    expect(text).not.toContain('<script');
    expect(text).toContain('&#60;script&#62;');
  });

  test('does not show the state of an old sample', async () => {
    const { url } = await openTestListener({ ...makeDaemonState(makeHealthyView()), secondsSinceSample: () => 600 });
    const { text } = await get(`${url}/`);
    expect(text).toContain('UNKNOWN</b> No new samples');
    expect(text).not.toContain('HEALTHY');
  });

  test('shows that there is no sample yet', async () => {
    const { url } = await openTestListener(makeDaemonState());
    expect((await get(`${url}/`)).text).toContain('waiting for');
  });
});

describe('every page', () => {
  test('handles HEAD like GET without a body', async () => {
    const { port } = await openTestListener(makeDaemonState(makeHealthyView()), { memberPage: () => '{}' });
    for (const { path } of daemonPages) {
      const whole = await get(`http://127.0.0.1:${port}${path}`);
      const head = await get(`http://127.0.0.1:${port}${path}`, { method: 'HEAD' });
      expect(head.status).toBe(whole.status);
      expect(head.headers.get('content-type')).toBe(whole.headers.get('content-type'));
      expect(Number(head.headers.get('content-length'))).toBeGreaterThan(0);
      expect(head.text).toBe('');
    }
  });

  test('forbids other origins, content sniffing and caching', async () => {
    const { url } = await openTestListener(makeDaemonState(makeHealthyView()), { memberPage: () => '{}' });
    for (const path of [...daemonPages.map((page) => page.path), '/nothing']) {
      const { headers } = await get(`${url}${path}`, { headers: { Origin: 'https://elsewhere.example' } });
      expect(headers.get('x-content-type-options')).toBe('nosniff');
      expect(headers.get('cache-control')).toBe('no-store');
      expect(headers.get('access-control-allow-origin')).toBeNull();
    }
  });
});
