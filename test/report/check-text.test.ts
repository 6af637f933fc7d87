import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { makeSample, sampleCluster, startTimeMs } from '../../lab/samples/samples.ts';
import { makeHealthyView, makeLatestView, makeTroubledView } from '../../lab/samples/views.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { formatCheckJson } from '../../src/report/check-json.ts';
import { listCheckResults } from '../../src/report/check-results.ts';
import { formatCheckReport } from '../../src/report/check-text.ts';
import { colorizeReport } from '../../src/report/colorize.ts';
import type { ReportOptions } from '../../src/report/report-options.ts';
import { redactUrls } from '../../src/text/clean.ts';
import { measureWidth } from '../../src/text/width.ts';

const formatReport = (view: ClusterView, options: Partial<ReportOptions> = {}) =>
  formatCheckReport(view, { failOn: 'critical', ...options });
const from = { etcdoc: '1.2.3', host: 'cp-1', asked: ['http://a:2379'], recorded: false, samples: 2, rules: 'etcdoc' };
const listSections = (report: string) => report.match(/^[A-Z]+(?: [A-Z]+)*$/gm);
const makeRespondingView = (metrics: boolean, status: boolean) =>
  makeLatestView(() => ({ a: { ...(!status && { status }), page: metrics && { etcd_server_has_leader: 1 } } }));

describe('the report', () => {
  test('starts with the verdict and lists the worst findings first', () => {
    const report = formatReport(makeTroubledView(), { from });
    expect(report).toMatch(/^UNHEALTHY: AT RISK\. c is not responding/);
    expect(listSections(report)).toEqual(['CAUSES', 'FINDINGS', 'CLUSTER', 'NOT MEASURED']);
    expect(report).toMatch(/^CAUSES\n {2}CRIT c: .*^ {2}WARN b/ms);
  });

  test('ends with the host, endpoints, sample count and window', () => {
    expect(formatReport(makeTroubledView(), { from }).split('\n').slice(-2)).toEqual([
      'etcdoc 1.2.3 on cp-1: asked http://a:2379, 2 samples, window 60 s',
      '',
    ]);
    const recorded = { ...from, asked: ['night.ndjson'], recorded: true, samples: 1 };
    expect(formatReport(makeTroubledView(), { from: recorded })).toContain('recording night.ndjson, 1 sample, window');
    expect(formatReport(makeTroubledView(), { from: { ...from, rules: 'mixin' } })).toContain(
      'window 60 s, rules mixin\n',
    );
    const found = { ...from, origin: 'discovery: rke2, /var/lib/rancher' };
    expect(formatReport(makeTroubledView(), { from: found })).toContain('asked http://a:2379 (discovery: rke2,');
  });

  test('does not clutter a healthy report with unknowns', () => {
    const report = formatReport(makeHealthyView());
    expect(report.match(/^Not checked: /gm)).toHaveLength(1);
    expect(report.trimEnd().split('\n').length).toBeLessThanOrEqual(12);
    expect(formatReport(makeHealthyView(), { verbose: true }).length).toBeGreaterThan(report.length * 2);
  });

  test('says that one sample has no rates', () => {
    expect(formatReport(makeTroubledView(), { from: { ...from, samples: 1 } })).toContain(
      'There was only one sample, so rates',
    );
    expect(formatReport(makeTroubledView(), { from })).not.toContain('There was only one sample');
  });
});

describe('-v', () => {
  const report = formatReport(makeTroubledView(), {
    verbose: true,
    disabled: new Map([['write-load', 'the rule set mixin has no such rule']]),
  });

  test.each([
    ['what passed, with the numbers', /^ {2}PASS alarm-nospace; read Status\.errors, or else etcd's \/health$/m],
    ['what passed where it could look', /^ {2}PART backend-commit-p99; backend commit p99 a 4 ms,/m],
    ['what was found', /^ {2}CRIT member-down; read /m],
    ['what could not be judged, and why', /^ {2}\? {4}growth-forecast; .*needs \S+ more history/m],
    ['what has nothing to compare with', /^ {2}OFF {2}db-size; no threshold is set$/m],
    ['what is disabled', /^ {2}OFF {2}write-load; the rule set mixin has no such rule$/m],
  ])('shows %s', (_, line) => expect(report).toMatch(line));

  test('shows certificate expiry, and clock offsets with their uncertainty', () => {
    const seen = { page: { etcd_server_has_leader: 1 }, clock: { offsetSeconds: 0.2, errorSeconds: 0.5 } };
    const day = 86_400_000;
    const view = makeLatestView(() => ({ a: { ...seen, servingCertNotAfter: startTimeMs + 90 * day }, b: seen }));
    const report = formatReport(view, { verbose: true }).replaceAll(/\n {7}/g, ' ');
    expect(report).toMatch(/PART cert-expiry; certificate expiry a \d\dd\S* left; not b: its certificate was not seen/);
    expect(report).toMatch(/clock-skew; clock skew a 200 ms offset from this host \(\+\/- 500 ms\), b 200 ms/);
  });

  test('does not mark certificate checks as passed without TLS', () => {
    const view = makeLatestView(() => ({ a: { page: { etcd_server_has_leader: 1 } } }));
    const members = view.members.map((member) => ({
      ...member,
      sample: { ...member.sample, endpoint: 'http://a:2379' },
    }));
    const plain = formatReport({ ...view, members, unmeasured: [] }, { verbose: true });
    expect(plain).toMatch(/^ {2}OFF {2}cert-expiry; no member is queried over TLS$/m);
    expect(formatReport({ ...view, unmeasured: [] }, { verbose: true })).toMatch(/^ {2}PASS cert-expiry; /m);
  });

  test('has a line for each check, of at most 80 columns', () => {
    const results = listCheckResults(makeTroubledView());
    for (const { check } of results) expect(report).toMatch(new RegExp(`^  (\\S+ +)${check.id};`, 'm'));
    expect(report.split('\n').filter((line) => measureWidth(line) > 80)).toEqual([]);
  });
});

describe('an unmeasured check does not pass', () => {
  const state = (view: ClusterView, id: string) => listCheckResults(view).find(({ check }) => check.id === id)?.state;

  test('without metrics', () => {
    expect(state(makeRespondingView(false, true), 'wal-fsync-p99')).toBe('unknown');
    expect(state(makeRespondingView(false, true), 'alarm-nospace')).toBe('pass');
  });

  test('without the API', () => {
    const view = { ...makeRespondingView(true, false), clusterId: undefined };
    expect(state(view, 'alarm-nospace')).toBe('unknown');
    const report = formatReport(view);
    expect(report).toMatch(/^\w+ \(metrics only\):/);
    expect(report).toContain('The API');
    const { cluster } = JSON.parse(formatCheckJson(view, { failOn: 'critical' }));
    expect(cluster).toMatchObject({ members: 1, voters: null, quorum: null, canLose: null });
  });

  test('with no responding member', () => {
    const report = formatReport(makeRespondingView(false, false));
    expect(report).toMatch(/^UNKNOWN: NO ANSWER\. The only member is unreachable\.\n/);
    const passed = listCheckResults(makeRespondingView(false, false)).filter(
      ({ state }) => state === 'pass' || state === 'part',
    );
    expect(passed).toEqual([]);
  });

  test('with no known member or endpoint responding, giving each reason once', () => {
    const known = formatReport(
      createMonitor({ windowSeconds: 60 }).push(sampleCluster(0, { a: 'down', b: 'down', c: 'down' })),
    );
    expect(known).toContain('The state of etcd is unknown.');
    expect(known).not.toContain('The API');
    const error = { kind: 'refused', text: 'connection refused' } as const;
    const endpoints = ['https://a:2379', 'https://b:2379'].map((endpoint) => ({ endpoint, error }));
    const sample = { ...makeSample({ seconds: 0, members: {}, endpoints }), clusterId: undefined };
    const none = formatReport(createMonitor({ windowSeconds: 60 }).push(sample));
    expect(none.match(/b:2379: connection/g)).toHaveLength(1);
    expect(none).toMatch(/^UNKNOWN: NO ANSWER\. All 2 endpoints are unreachable\./);
  });
});

describe('secrets', () => {
  test.each([
    ['https://root:p%40ss@10.0.0.1:2379 refused', 'https://10.0.0.1:2379 refused'],
    ['(http://h:2381/metrics?token=abc): 404', '(http://h:2381/metrics?...): 404'],
    ['"http://h/metrics?a=b&c=d", "x"', '"http://h/metrics?...", "x"'],
    ['mail a@b, http://h:1, why?', 'mail a@b, http://h:1, why?'],
    ['/etc/etcd/server.key', '/etc/etcd/server.key'],
  ])('%j is %j', (input, kept) => expect(redactUrls(input)).toBe(kept));

  test('advertised by a member never appear in a report', () => {
    const view = makeTroubledView();
    const endpoint = 'https://root:hunter2@10.0.0.1:2379';
    const members = view.members.map((member) => ({ ...member, sample: { ...member.sample, endpoint } }));
    const endpoints = [{ endpoint, error: { kind: 'refused' as const, text: `${endpoint} refused` } }];
    const asked = ['http://h/metrics?token=hunter2'];
    for (const format of [formatCheckReport, formatCheckJson]) {
      const options = { failOn: 'critical', from: { ...from, asked }, verbose: true } as const;
      const report = format({ ...view, members, endpoints }, options);
      expect(report).not.toContain('hunter2');
      expect(report).toContain('10.0.0.1:2379');
    }
  });
});

test('members with the same message share a line', () => {
  const view = makeLatestView(() => ({ a: {}, b: {}, c: {} }));
  const report = formatReport(view);
  expect(report).toMatch(/^ {2}INFO a, b, c: no metrics/m);
  expect(report).not.toContain('Expose');
  expect(formatReport(view, { verbose: true }).match(/^ {7}do {4}Expose/gm)).toHaveLength(1);
  expect(formatReport(view, { verbose: true })).toContain('a, b, c: no disk latency, RTT or rates');
});

test('colors only repeat what the text says', () => {
  const plain = formatReport(makeTroubledView(), { verbose: true });
  const drawn = colorizeReport(plain, 'red');
  expect(drawn).toContain('\x1b[1;31mUNHEALTHY\x1b[0m: AT RISK. c ');
  expect(drawn).toContain('  \x1b[31mCRIT\x1b[0m c: not responding');
  expect(colorizeReport(plain, 'orange')).toContain('\x1b[1;33mUNHEALTHY\x1b[0m: AT RISK. c ');
  expect(colorizeReport(plain, 'orange')).not.toContain('31m');
  expect(drawn).toContain('\x1b[1mNOT MEASURED\x1b[0m\n');
  expect(stripVTControlCharacters(drawn)).toBe(plain);
});
