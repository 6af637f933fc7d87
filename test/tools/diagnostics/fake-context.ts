import { expect } from 'vitest';
import { makeMember, toMemberId } from '../../../lab/samples/samples.ts';
import { EtcdError } from '../../../src/etcd/transport/etcd-error.ts';
import type { EtcdClient } from '../../../src/etcd/transport/grpc/etcd-client.ts';
import type { DiagnosticEvent, DiagnosticResult } from '../../../src/model/core/diagnostic.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { toDiagnosticJson } from '../../../src/report/diagnostic-report.ts';
import {
  type Diagnostic,
  type HostContext,
  streamEvents,
  type WritingContext,
} from '../../../src/tools/diagnostics/diagnostic.ts';

/** The responses of a fake member. With `never`, its calls hang. With `error`, they fail with that message. */
export type FakeMember = {
  readonly revision?: bigint;
  readonly hash?: number;
  readonly compactRevision?: bigint;
  readonly errors?: readonly string[];
  readonly never?: boolean;
  readonly error?: string;
  /** Fails every call with an authentication error. */
  readonly locked?: boolean;
  readonly linearizableError?: string;
  /** Fails only reads with an authentication error, as etcd does for an anonymous client when auth is enabled. */
  readonly readsLocked?: boolean;
};

export type FakeContext = WritingContext &
  HostContext & {
    /** The revision of each HashKV call. */
    readonly hashedRevisions: bigint[];
    readonly cancel: () => void;
  };

/** Builds a diagnostic context with fake members, by name. Unlisted members are healthy and at revision 100. */
export function makeFakeContext(view: ClusterView, members: Readonly<Record<string, FakeMember>> = {}): FakeContext {
  const hashedRevisions: bigint[] = [];
  const controller = new AbortController();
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
    client: (id) =>
      createFakeClient(Object.entries(members).find(([name]) => toMemberId(name) === id)?.[1] ?? {}, hashedRevisions),
    location: { root: '/nonexistent', clientPorts: [2379] },
    log: {},
    load: {},
    writer: () => expect.unreachable('a fake member does not accept writes'),
    signal: controller.signal,
    deadlineMs: 50,
    hashedRevisions,
    cancel: () => controller.abort(),
  };
}

/** An entry of `results` in `diagnose -o json`. */
export type DiagnosticJson = ReturnType<typeof toDiagnosticJson>;

type CompletedRun = {
  readonly progress: DiagnosticEvent[];
  readonly report: DiagnosticResult | undefined;
  /** The report as scripts receive it. */
  readonly result: DiagnosticJson | undefined;
};

/** Runs a diagnostic to completion, and returns its progress events and its report, if any. */
export async function runToCompletion(
  diagnostic: Diagnostic,
  context: WritingContext & HostContext,
): Promise<CompletedRun> {
  const progress: DiagnosticEvent[] = [];
  let report: DiagnosticResult | undefined;
  for await (const event of streamEvents(diagnostic, diagnostic.run(context))) {
    if (event.kind === 'result') report = event.result;
    else progress.push(event);
  }
  return { progress, report, result: report && toDiagnosticJson(report) };
}

function createFakeClient(member: FakeMember, hashedRevisions: bigint[]): EtcdClient {
  const respond = <T>(value: T): Promise<T> => {
    if (member.never) return new Promise(() => {});
    if (member.locked) return Promise.reject(new EtcdError('auth', 'user name is empty'));
    return member.error === undefined ? Promise.resolve(value) : Promise.reject(new Error(member.error));
  };
  const revision = member.revision ?? 100n;
  const status = makeMember('a', {}, 0).status;
  if (!status) throw new Error('expected a status in the sample of a healthy member');
  return {
    endpoint: 'http://fake:2379',
    status: () =>
      respond({
        from: { clusterId: '1', memberId: '1' },
        status: { ...status, revision, errors: member.errors ?? [] },
      }),
    memberList: () => Promise.reject(new Error('unexpected memberList call on a fake member')),
    alarmList: () => respond(member.errors ?? []),
    read: (consistency) =>
      member.readsLocked
        ? Promise.reject(new EtcdError('auth', 'user name is empty'))
        : consistency === 'linearizable' && member.linearizableError !== undefined
          ? Promise.reject(new Error(member.linearizableError))
          : respond({ seconds: 0.002, revision }),
    keys: () => respond({ count: 0, keys: [] }),
    get: () => respond(undefined),
    countReads: () => 0,
    getLinearizable: () => respond({ seconds: 0.002, found: undefined, revision: 1n }),
    values: () => Promise.reject(new Error('unexpected values call on a fake member')),
    watch: () => respond(undefined),
    snapshot: () => respond(undefined),
    hashKv: (at) => {
      hashedRevisions.push(at);
      return respond({ hash: member.hash ?? 7, hashRevision: at, compactRevision: member.compactRevision ?? 10n });
    },
    servingCertNotAfter: () => undefined,
    servingCertName: () => undefined,
    close: () => {},
  };
}
