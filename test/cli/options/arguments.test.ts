import { describe, expect, test } from 'vitest';
import { chooseCommand } from '../../../src/cli/command-line.ts';
import { asSeconds, asTimeOrAge, parseSeconds } from '../../../src/cli/options/parsers.ts';
import { lookUpSrvEndpoints } from '../../../src/cli/options/read-connection.ts';
import { keepTlsEndpoints } from '../../../src/cli/run/maintenance/defrag.ts';
import { parseDuration } from '../../../src/util/duration.ts';

describe('the command', () => {
  test.each([
    [[], true, ['top']],
    [[], false, ['help']],
    [['-d', '5'], true, ['top', '-d', '5']],
    [['--once'], false, ['check', '--once']],
    [['--once', '-o', 'json'], false, ['check', '--once', '-o', 'json']],
    [['top', '--once', '--cacert', 'x'], true, ['check', '--once', '--cacert', 'x']],
    [['check', '--once'], true, ['check', '--once']],
    [['-once'], false, ['check', '--once']],
    [['-config', 'x.yaml', '-once'], false, ['check', '--once', '--config', 'x.yaml']],
    [['-once', '-config=x.yaml'], true, ['check', '--once', '--config=x.yaml']],
    [['-interval', '30s', '-once'], false, ['check', '--once']],
    [['-interval=30s', '--once=true', '-config', 'x.yaml'], false, ['check', '--once', '--config', 'x.yaml']],
    [['--once', '--interval', '5', '-o', 'json'], false, ['check', '--once', '-o', 'json']],
    [['-interval', '10s'], true, ['top', '--interval', '10s']],
    [['check', '-o', 'nce'], false, ['check', '-o', 'nce']],
    [['--endpoints', 'http://a:2379', 'check', '-v'], false, ['check', '--endpoints', 'http://a:2379', '-v']],
    [['--endpoints=http://a:2379', 'diagnose', 'disk'], true, ['diagnose', '--endpoints=http://a:2379', 'disk']],
    [['--can-drain', 'cp-1', 'check'], true, ['check', '--can-drain', 'cp-1']],
    [['--record', 'snapshot'], true, ['top', '--record', 'snapshot']],
    [['--user', 'defrag', '-b'], true, ['top', '--user', 'defrag', '-b']],
    [['--version'], false, ['--version']],
    [['record', 'x'], false, ['record', 'x']],
  ])('%j on a terminal: %s is %j', (words, onTerminal, chosen) => {
    expect(chooseCommand(words, onTerminal)).toEqual(chosen);
  });

  test('validates the interval even with --once', () => {
    expect(() => chooseCommand(['--once', '-interval', 'often'], true)).toThrow('invalid duration "often"');
    expect(() => chooseCommand(['--once', '-interval'], true)).toThrow('--interval: it needs a number of seconds');
  });

  test.each([
    [['chek'], 'unknown command chek: did you mean check?'],
    [['--endpoints', 'http://a:2379', 'chek'], 'unknown command chek: did you mean check?'],
    [['--endpoints=http://a:2379', 'member', 'add'], 'unknown command member: use etcdoc rescue member'],
    [['endpoint', 'hashkv'], 'unknown command endpoint: use etcdoc diagnose hashkv'],
    [['toString'], 'unknown command toString'],
  ])('%j gets a suggestion', (words, error) => {
    expect(() => chooseCommand(words, true)).toThrow(error);
  });
});

describe('a past time argument', () => {
  const since = asTimeOrAge('--since');
  test('accepts a time, a Unix timestamp or an age', () => {
    expect(since('2026-11-21T14:02:11Z')).toBe(Date.UTC(2026, 10, 21, 14, 2, 11));
    expect(since('1795269731')).toBe(1_795_269_731_000);
    const before = Date.now();
    const now = since('10m') + 600_000;
    expect(now).toBeGreaterThanOrEqual(before);
    expect(now).toBeLessThanOrEqual(Date.now());
  });
  test.each(['10', '10 m', '', 'yesterday', '1795269731000', '2026-11-21T99'])('rejects %j', (text) =>
    expect(() => since(text)).toThrow(`invalid time "${text}"`),
  );
});

describe('durations', () => {
  test.each([
    ['2s', 2000],
    ['500ms', 500],
    ['1m30s', 90_000],
    ['1.5h', 5_400_000],
    ['1d12h', 129_600_000],
    ['100us', 0.1],
    ['0', 0],
  ])('%s', (text, ms) => expect(parseDuration(text)).toBeCloseTo(ms, 9));
  test.each(['', '5', 's', '5 s', '-1s', '5sec', '1s2'])('rejects %j', (text) =>
    expect(parseDuration(text)).toBeUndefined(),
  );
  test.each([
    ['60', 60],
    ['.5', 0.5],
    ['1m', 60],
  ])('%s is also parsed as seconds', (text, value) => expect(parseSeconds(text)).toBe(value));
  test('rejects values that would overflow a timer and fire immediately', () => {
    expect(asSeconds(0.5)('--window')('288h')).toBe(1_036_800);
    expect(() => asSeconds(0.5)('--window')('99999999')).toThrow('99999999 is too long');
  });
});

describe('SRV records', () => {
  const domain = { value: 'example.org', from: '--discovery-srv', rank: 4 as const };

  test('become endpoints for both services', async () => {
    const asked: string[] = [];
    const urls = await lookUpSrvEndpoints(domain, 'prod', 1000, async (service) => {
      asked.push(service);
      return [{ name: service.includes('ssl') ? 'a.example.org.' : 'b', port: 2379 }];
    });
    expect(urls).toEqual(['https://a.example.org:2379', 'http://b:2379']);
    expect(asked).toEqual(['_etcd-client-ssl-prod._tcp.example.org', '_etcd-client-prod._tcp.example.org']);
  });

  test('without TLS are ignored with --insecure-discovery=false, even if there are no others', () => {
    expect(keepTlsEndpoints({ endpoints: ['https://a:2379', 'http://b:2379'] }).endpoints).toEqual(['https://a:2379']);
    expect(() => keepTlsEndpoints({ endpoints: ['http://b:2379'] })).toThrow('the domain has no SRV record with TLS');
  });

  test('are reported when missing or timed out', async () => {
    await expect(lookUpSrvEndpoints(domain, undefined, 1000, async () => [])).rejects.toThrow(
      'no etcd SRV records under example.org',
    );
    await expect(lookUpSrvEndpoints(domain, undefined, 5, () => new Promise(() => {}))).rejects.toThrow(
      'no response within 5 ms',
    );
  });
});
