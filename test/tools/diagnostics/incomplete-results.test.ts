import { expect, test } from 'vitest';
import { makeHealthyView } from '../../../lab/samples/views.ts';
import type { EtcdClient } from '../../../src/etcd/transport/grpc/etcd-client.ts';
import { clientsDiagnostic } from '../../../src/tools/diagnostics/clients.ts';
import type { DiagnosticContext } from '../../../src/tools/diagnostics/diagnostic.ts';
import { keyspaceDiagnostic } from '../../../src/tools/diagnostics/keyspace/keyspace.ts';
import { logsDiagnostic } from '../../../src/tools/diagnostics/logs.ts';
import { writersDiagnostic } from '../../../src/tools/diagnostics/writers.ts';
import { makeFakeContext, runToCompletion } from './fake-context.ts';
import { diagnoseLogs, makeLogLine } from './log-files.ts';

function makeContext(calls: Partial<EtcdClient>, change: Partial<DiagnosticContext> = {}) {
  const context = makeFakeContext(makeHealthyView());
  return { ...context, ...change, client: (id: string) => ({ ...context.client(id), ...calls }) };
}

test.each([logsDiagnostic, clientsDiagnostic])('a warning of $id does not hide an unread line', async (diagnostic) => {
  const slow = makeLogLine(2, 'apply request took too long', { took: '2s', request: 'key:"/a"' }, 'warn').repeat(9);
  const cut = `${makeLogLine(1, 'unknown').slice(0, 50)}\n`;
  const whole = await diagnoseLogs(slow, {}, diagnostic);
  expect([whole.verdict, whole.isIncomplete]).toEqual(['warning', undefined]);
  expect(await diagnoseLogs(cut + slow, {}, diagnostic)).toMatchObject({ verdict: 'warning', isIncomplete: true });
});

test('writers is unknown if the watch reaches its size limit', async () => {
  const watch: EtcdClient['watch'] = async (_, onWrites) =>
    onWrites([{ kind: 'delete', key: Buffer.from('/a'), bytes: 2 ** 30 }]);
  const { result } = await runToCompletion(writersDiagnostic, makeContext({ watch }));
  expect(result).toMatchObject({ verdict: 'unknown', isIncomplete: true });
});

test('keyspace is unknown if the file to compare with is from another cluster', async () => {
  const baseline = {
    kind: 'counted',
    clusterId: 'other',
    at: 0,
    keys: 0,
    databaseBytes: 0,
    resources: new Map(),
  } as const;
  const run = async (change: Partial<DiagnosticContext>) =>
    (await runToCompletion(keyspaceDiagnostic, makeContext({}, change))).result?.verdict;
  expect([await run({}), await run({ baseline })]).toEqual(['ok', 'unknown']);
});
