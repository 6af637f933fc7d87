import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import type { LabMember } from '../../lab/cluster/member.ts';
import { scrape } from '../../lab/cluster/scrape.ts';
import { sleep } from '../../lab/wait.ts';
import { step } from '../shared/steps.ts';
import { type BenchLab, buildTopFlags } from './bench-lab.ts';
import type { Measurement } from './measurement.ts';
import { openProbe } from './probe.ts';

const intervalSeconds = 2;
const seconds = 40;

/** Uses etcd's counters to measure etcdoc's requests to each member of an idle cluster, and any Raft entries. */
export async function* benchRequests(lab: BenchLab): AsyncGenerator<Measurement> {
  const cluster = await lab.cluster(3);
  const probe = openProbe(['top', '-d', String(intervalSeconds), ...buildTopFlags(cluster)]);
  try {
    await probe.waitFor(/3\/3 members up/);
    await sleep(5_000);
    const [before, after] = await step(`  watching an idle cluster for ${seconds} s`, async () => {
      const first = await countAll(cluster);
      await sleep(seconds * 1000);
      return [first, await countAll(cluster)] as const;
    });
    const intervals = seconds / intervalSeconds;
    const computeDeltas = (name: keyof Counts) =>
      before.map((counts, member) => (after[member]?.[name] ?? 0) - counts[name]);
    const perInterval = (name: keyof Counts) => computeDeltas(name).map((total) => total / intervals);
    const perMinute = (name: keyof Counts) => computeDeltas(name).map((total) => (total * 60) / seconds);
    const oncePerInterval = { unit: 'per member and interval' } as const;
    yield { label: 'Status', values: perInterval('status'), ...oncePerInterval };
    yield { label: '/metrics', values: perInterval('metrics'), ...oncePerInterval };
    yield { label: 'MemberList (of one member)', values: perInterval('memberList'), ...oncePerInterval };
    yield { label: 'linearizable reads', unit: 'per member and minute', values: perMinute('range') };
    yield { label: 'other calls', unit: 'per minute', values: perMinute('other') };
    yield { label: 'raft entries while we watch', unit: 'per minute', values: perMinute('raft') };
  } finally {
    await probe.close();
  }
}

type Counts = Record<'status' | 'metrics' | 'memberList' | 'range' | 'other' | 'raft', number>;

function countAll(cluster: LabCluster): Promise<Counts[]> {
  return Promise.all(cluster.members.map((member) => countRequests(cluster, member)));
}

/** A metrics page counts only earlier scrapes, so the difference includes one of the benchmark's two scrapes. */
let scrapes = 0;
async function countRequests(cluster: LabCluster, member: LabMember): Promise<Counts> {
  const page = await scrape(cluster, member);
  const benchScrapes = scrapes < cluster.members.length ? 0 : 1;
  scrapes += 1;
  const sum = (pattern: RegExp) =>
    [...page.matchAll(pattern)].reduce((total, [, value]) => total + Number(value ?? 0), 0);
  const countHandled = (method: string) =>
    sum(new RegExp(`^grpc_server_handled_total\\{[^}]*grpc_method="${method}"[^}]*\\} (\\S+)$`, 'gm'));
  const expectedCalls = {
    status: countHandled('Status'),
    memberList: countHandled('MemberList'),
    range: countHandled('Range'),
  };
  return {
    ...expectedCalls,
    other: countHandled('[^"]*') - expectedCalls.status - expectedCalls.memberList - expectedCalls.range,
    metrics: sum(/^promhttp_metric_handler_requests_total\{code="200"\} (\S+)$/gm) - benchScrapes,
    raft: sum(/^etcd_server_proposals_committed_total (\S+)$/gm),
  };
}
