import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { type Contract, listRemoved } from '../../lab/contract/contract.ts';
import { type Part, partsWithOwnInput, probes } from '../../lab/contract/parts.ts';
import { locateRecord, recordNames } from '../../lab/contract/records.ts';
import { exceptions } from './exceptions.ts';

/** Tests that the program keeps one part of each record's contract, and that each exception is still needed. */
export function testCompatibility(part: Part, cluster: () => LabCluster = failWithoutCluster): void {
  const probe = (release: string) => probes[part]({ folder: locateRecord(release), cluster });
  let shared: Promise<Contract> | undefined;
  test.each(recordNames.filter((release) => part in readContract(release)))(`${part} of %s`, async (release) => {
    shared ??= partsWithOwnInput.includes(part) ? undefined : probe(release);
    const lines = listRemoved(readContract(release)[part], await (shared ?? probe(release)));
    const allowed = exceptions.filter((one) => one.part === part && one.releases.includes(release));
    const broken = lines.filter((line) => allowed.every(({ removed }) => !removed.test(line)) && canHostProvide(line));
    expect(broken, 'Restore these, or explain in test/released/exceptions.ts what users gain').toEqual([]);
    const unused = allowed.filter(({ removed }) => !lines.some((line) => removed.test(line)));
    expect(unused, 'These exceptions match nothing').toEqual([]);
  });
}

/** An unknown value has no series, and some values are unknown without a block device or a cgroup's CPU statistics. */
function canHostProvide(line: string): boolean {
  if (/etcdoc_host_disk_(busy_ratio|wait_seconds)/.test(line))
    return execFileSync('findmnt', ['-no', 'SOURCE', '-T', tmpdir()], { encoding: 'utf8' }).startsWith('/dev/');
  if (!line.includes('etcdoc_cpu_throttled_per_second')) return true;
  const group = /^0::(.*)/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
  return existsSync('/sys/fs/cgroup/cpu/cpu.stat') || existsSync(`/sys/fs/cgroup${group}/cpu.max`);
}

const readContract = (release: string) =>
  JSON.parse(readFileSync(join(locateRecord(release), 'contract.json'), 'utf8'));

function failWithoutCluster(): never {
  throw new Error('this part needs a cluster');
}
