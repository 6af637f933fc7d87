import { afterEach, expect, test, vi } from 'vitest';
import type { DaemonComponents } from '../../src/daemon/assembly.ts';
import type { HttpListener } from '../../src/daemon/http/listener.ts';
import { startPeriodicChecks } from '../../src/daemon/run.ts';

afterEach(() => vi.useRealTimers());

test('reports an unusable file once, and again if it fails after recovering', () => {
  vi.useFakeTimers();
  const messages: string[] = [];
  const now: { ofListener: string[]; notices: string[] | undefined } = {
    ofListener: [],
    notices: undefined,
  };
  const assembly = {
    daemon: {
      checkStalled: () => undefined,
      state: {
        sample: {
          get notices() {
            return now.notices;
          },
        },
      },
    },
    outputs: { takeNewProblems: () => [] },
    memberHosts: { problem: () => undefined },
    log: { message: (level: string, msg: string, text: string) => void messages.push(`${level} ${msg} ${text}`) },
  };
  const listener = { problems: () => now.ofListener };
  const stop = startPeriodicChecks(assembly as unknown as DaemonComponents, listener as unknown as HttpListener);
  vi.advanceTimersByTime(2000);
  expect(messages).toEqual([]);
  now.notices = ['client.crt contains no certificate'];
  now.ofListener = ['s.key is not the key of s.crt'];
  vi.advanceTimersByTime(5000);
  const both = [
    'error ETCD_CONFIG s.key is not the key of s.crt',
    'error ETCD_CONFIG client.crt contains no certificate',
  ];
  expect(messages).toEqual(both);
  now.notices = undefined;
  vi.advanceTimersByTime(1000);
  now.notices = ['client.crt contains no certificate'];
  vi.advanceTimersByTime(1000);
  expect(messages).toEqual([...both, both[1]]);
  stop();
});

test('warns once about an unresolved peers name', () => {
  vi.useFakeTimers();
  const lines: string[] = [];
  let problem: string | undefined = 'no such name';
  const components = {
    daemon: { checkStalled: () => undefined, state: {} },
    outputs: { takeNewProblems: () => [] },
    memberHosts: { problem: () => problem },
    log: { message: (level: string, msg: string, text: string) => void lines.push(`${level} ${msg} ${text}`) },
  };
  const listener = { problems: () => [] };
  const stop = startPeriodicChecks(components as unknown as DaemonComponents, listener as unknown as HttpListener);
  vi.advanceTimersByTime(3000);
  problem = undefined;
  vi.advanceTimersByTime(3000);
  stop();
  expect(lines).toEqual(['warn ETCD_CONFIG no such name']);
});
