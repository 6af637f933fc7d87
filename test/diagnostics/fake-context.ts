import { expect } from 'vitest';
import { EtcdError } from '../../src/collector/transport/etcd-error.ts';
import type { EtcdClient } from '../../src/collector/transport/grpc/etcd-client.ts';
import {
  type Diagnostic,
  type HostContext,
  streamEvents,
  type WritingContext,
} from '../../src/diagnostics/diagnostic.ts';
import type { DiagnosticEvent, DiagnosticResult } from '../../src/model/core/diagnostic.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { idOf, memberOf } from '../model/samples.ts';

/** What one fake member answers; `never` makes it accept and stay silent, `error` makes it refuse. */
export type FakeMember = {
  readonly revision?: bigint;
  readonly hash?: number;
  readonly compactRevision?: bigint;
  readonly errors?: readonly string[];
  readonly never?: boolean;
  readonly error?: string;
  /** Wants a password that it does not get. */
  readonly locked?: boolean;
  readonly linearizableError?: string;
  /** Answers Status to everybody and reads only to users, as etcd does with authentication on. */
  readonly readsLocked?: boolean;
};

export type FakeContext = WritingContext &
  HostContext & {
    /** Revisions that hashes were asked at. */
    readonly asked: bigint[];
    readonly cancel: () => void;
  };

/** A context of fake members by name; those that are not named answer well at revision 100. */
export function fakeContext(view: ClusterView, members: Readonly<Record<string, FakeMember>> = {}): FakeContext {
  const asked: bigint[] = [];
  const cancelling = new AbortController();
  return {
    view,
    connection: {
      endpoints: [],
      tls: { insecureSkipVerify: false },
      dialTimeoutMs: 50,
      commandTimeoutMs: 50,
      metricsUrls: [],
      expand: true,
    },
    confirmed: true,
    client: (id) => fakeClient(Object.entries(members).find(([name]) => idOf(name) === id)?.[1] ?? {}, asked),
    location: { root: '/nonexistent', clientPorts: [2379] },
    log: {},
    load: {},
    writer: () => expect.unreachable('nothing is written to a fake member'),
    signal: cancelling.signal,
    deadlineMs: 50,
    asked,
    cancel: () => cancelling.abort(),
  };
}

/** Runs to the end: progress events, and the result if there was one. */
export async function runAll(
  diagnostic: Diagnostic,
  context: WritingContext & HostContext,
): Promise<{ readonly progress: DiagnosticEvent[]; readonly result: DiagnosticResult | undefined }> {
  const progress: DiagnosticEvent[] = [];
  let result: DiagnosticResult | undefined;
  for await (const event of streamEvents(diagnostic, diagnostic.run(context))) {
    if (event.kind === 'result') result = event.result;
    else progress.push(event);
  }
  return { progress, result };
}

function fakeClient(member: FakeMember, asked: bigint[]): EtcdClient {
  const answer = <T>(value: T): Promise<T> => {
    if (member.never) return new Promise(() => {});
    if (member.locked) return Promise.reject(new EtcdError('auth', 'user name is empty'));
    return member.error === undefined ? Promise.resolve(value) : Promise.reject(new Error(member.error));
  };
  const revision = member.revision ?? 100n;
  const status = memberOf('a', {}, 0).status;
  if (!status) throw new Error('the sample of a healthy member has a status');
  return {
    endpoint: 'http://fake:2379',
    status: () =>
      answer({ from: { clusterId: '1', memberId: '1' }, status: { ...status, revision, errors: member.errors ?? [] } }),
    memberList: () => Promise.reject(new Error('not asked by diagnostics')),
    alarmList: () => answer(member.errors ?? []),
    read: (how) =>
      member.readsLocked
        ? Promise.reject(new EtcdError('auth', 'user name is empty'))
        : how === 'linearizable' && member.linearizableError !== undefined
          ? Promise.reject(new Error(member.linearizableError))
          : answer({ seconds: 0.002, revision }),
    keys: () => answer({ count: 0, keys: [] }),
    get: () => answer(undefined),
    getLinearizable: () => answer({ seconds: 0.002, found: undefined }),
    values: () => Promise.reject(new Error('no diagnostic reads nodes')),
    watch: () => answer(undefined),
    snapshot: () => answer(undefined),
    hashKv: (at) => {
      asked.push(at);
      return answer({ hash: member.hash ?? 7, hashRevision: at, compactRevision: member.compactRevision ?? 10n });
    },
    servingCertNotAfter: () => undefined,
    servingCertName: () => undefined,
    close: () => {},
  };
}
