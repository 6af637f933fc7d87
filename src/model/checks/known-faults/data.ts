import { type Fault, until } from '../fault.ts';

/** ★ What can damage data, newest first. */
export const dataFaults: readonly Fault[] = [
  {
    date: '2026-12-15',
    releases: until('3.5.37'),
    rare: true,
    text: 'a power loss right after defragmentation can bring back older data',
    source: 'source of etcd 3.5.37, mvcc/backend',
  },
  {
    date: '2026-11-18',
    releases: until('3.5.36', '3.6.17', '3.7.4'),
    rare: true,
    text: '--force-new-cluster can corrupt a member',
    source: 'etcd issue 22646, pull requests 22688, 22686, 22685',
  },
  {
    date: '2026-07-08',
    releases: [['3.4.0', '3.7.0']],
    when: ['several', 'otherClients'],
    rare: true,
    text: 'a transaction that writes and also reads a compacted revision leaves members inconsistent',
    source: 'etcd issue 18667, pull request 21432',
  },
  {
    date: '2025-09-19',
    releases: until('3.4.38', '3.5.23', '3.6.5'),
    when: ['several'],
    rare: true,
    defragmenting: 'always',
    text: 'a snapshot received during defragmentation can corrupt the member',
    source: 'etcd issue 20271, pull requests 20659, 20653, 20650',
  },
  {
    date: '2024-11-12',
    releases: until('3.5.17'),
    rare: true,
    text: 'a failed transaction can leave partial writes',
    source: 'etcd pull request 18799',
  },
  {
    date: '2024-03-29',
    releases: until('3.4.31', '3.5.13'),
    when: ['several', 'leases'],
    rare: true,
    text: 'a former leader can revoke active leases',
    source: 'etcd pull requests 17465, 17425',
  },
];
