import { type Fault, until } from '../fault.ts';

/** ★ What can stop a member, newest first. */
export const stops: readonly Fault[] = [
  {
    date: '2026-11-18',
    releases: until('3.7.4'),
    text: 'a member can fail to start on WAL entries from an earlier release',
    source: 'etcd issue 22633, pull request 22804',
  },
  {
    date: '2026-09-22',
    releases: until('3.5.35', '3.6.15', '3.7.2'),
    when: ['several'],
    rare: true,
    text: 'a member can fail to start after a power loss',
    source: 'etcd issue 22340, pull requests 22472, 22401, 22378',
  },
  {
    date: '2026-07-23',
    releases: until('3.5.33', '3.6.14', '3.7.1'),
    when: ['tls'],
    text: 'anyone who reaches the TLS port can exhaust memory',
    source: 'CVE-2026-73500, GHSA-6vch-q96h-7gc3',
  },
  {
    date: '2025-07-25',
    releases: until('3.6.4'),
    when: ['several'],
    text: 'a member can fail to start after a learner was promoted',
    source: 'etcd issue 20340, pull request 20387',
  },
  {
    date: '2024-11-12',
    releases: until('3.4.35', '3.5.17'),
    defragmenting: 'without room',
    text: 'a member that runs out of disk space during defragmentation crashes on the next write',
    source: 'etcd issue 18810, pull requests 18843, 18842',
  },
  {
    date: '2023-01-20',
    releases: [['3.5.5', '3.5.7']],
    rare: true,
    text: 'a member can fail to start after a power loss',
    source: 'etcd pull request 15068',
  },
];
