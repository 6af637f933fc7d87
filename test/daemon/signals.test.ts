import { afterEach, describe, expect, test, vi } from 'vitest';
import { installSignalHandlers } from '../../src/daemon/run.ts';

const names = ['SIGHUP', 'SIGTERM', 'SIGINT'] as const;
const before = names.map((name) => process.listeners(name));
afterEach(() => {
  vi.restoreAllMocks();
  names.forEach((name, index) => {
    for (const listener of process.listeners(name)) if (!before[index]?.includes(listener)) process.off(name, listener);
  });
});

/** Records the calls that signals cause, in order. `exit` stands for process.exit. */
function recordSignalCalls() {
  const calls: string[] = [];
  vi.spyOn(process, 'exit').mockImplementation((code) => {
    calls.push(`exit ${code}`);
    throw new Error('nothing comes after the end');
  });
  return { calls, handlers: { reload: () => void calls.push('reload'), stop: () => void calls.push('end') } };
}

describe('a signal to the daemon', () => {
  test('does not abort startup: SIGHUP is deferred until startup completes', () => {
    const { calls, handlers } = recordSignalCalls();
    const started = installSignalHandlers();
    process.emit('SIGHUP', 'SIGHUP');
    process.emit('SIGHUP', 'SIGHUP');
    expect(calls).toEqual([]);
    started(handlers);
    expect(calls).toEqual(['reload']);
    process.emit('SIGHUP', 'SIGHUP');
    expect(calls).toEqual(['reload', 'reload']);
  });

  test.each(['SIGTERM', 'SIGINT'] as const)('%s exits immediately while there is nothing to shut down', (name) => {
    const { calls } = recordSignalCalls();
    installSignalHandlers();
    expect(() => process.emit(name, name)).toThrow('nothing comes after');
    expect(calls).toEqual(['exit 0']);
  });

  test('shuts it down gracefully, and a second one exits immediately', () => {
    const { calls, handlers } = recordSignalCalls();
    installSignalHandlers()(handlers);
    process.emit('SIGTERM', 'SIGTERM');
    expect(calls).toEqual(['end']);
    expect(() => process.emit('SIGINT', 'SIGINT')).toThrow('nothing comes after');
    expect(calls).toEqual(['end', 'exit 0']);
  });
});
