import type { FetchKeys } from '../../etcd/keyspace/find-groups.ts';
import { unboundedKey } from '../../etcd/transport/grpc/key-ranges.ts';
import type { MemberClients } from '../../etcd/transport/member-clients.ts';
import type { ActionPlan } from '../../model/actions/plan.ts';
import { maxSampledKeys } from '../../model/sample/auto-diagnostics.ts';
import { type DatabaseContents, describeLargeHistory } from '../../model/view/quota.ts';
import type { ClusterView } from '../../model/view/view.ts';

type HintContext = Pick<MemberClients, 'client'> & { readonly view: ClusterView; readonly signal: AbortSignal };

/** A smaller database is not worth a compaction. */
const minInUseBytes = 2 ** 20;
const requestTimeoutMs = 1000;

/**
 * Adds a caution to a defragmentation that keeps the history, if a compaction would free much more. etcd does not
 * report the size of its history, so this samples the current keys.
 */
export async function addCompactionHint(plan: ActionPlan, { client, view, signal }: HintContext): Promise<ActionPlan> {
  const [first] = plan.steps;
  if (first?.kind !== 'defragment') return plan;
  const { member, sizeBytes = 0, inUseBytes = 0 } = first;
  const isCompacted = view.revision === undefined || view.revision <= (view.compactRevision ?? 0);
  if (isCompacted || inUseBytes < Math.max(minInUseBytes, sizeBytes - inUseBytes)) return plan;
  if (view.members.some(({ readings }) => (readings.keys.value ?? 0) > maxSampledKeys)) return plan;
  const fetchKeys: FetchKeys = (range) => client(member.id).keys(range, requestTimeoutMs, signal);
  // The hint is optional, so a slow member or a missing permission does not fail the plan.
  const contents = await readContents(fetchKeys, inUseBytes).catch(() => undefined);
  const evidence = contents && describeLargeHistory(view, contents);
  if (evidence === undefined) return plan;
  const hint = `A compaction would probably free much more: ${evidence}. To delete all older revisions first, run etcdoc defrag with --compaction.`;
  return { ...plan, cautions: [...plan.cautions, hint] };
}

async function readContents(fetchKeys: FetchKeys, inUseBytes: number): Promise<DatabaseContents> {
  const { count: keys } = await fetchKeys({ key: unboundedKey, end: unboundedKey, limit: 1, want: 'keys' });
  const { sampleKeyspace } = await import('../../etcd/keyspace/sample-keyspace.ts');
  return {
    inUseBytes,
    keys,
    keyspace: keys > maxSampledKeys ? undefined : await sampleKeyspace(fetchKeys, inUseBytes),
  };
}
