import { type Fault, until } from '../fault.ts';

/** ★ What can give wrong answers, newest first. */
export const wrongAnswers: readonly Fault[] = [
  {
    date: '2026-11-18',
    releases: until('3.5.36'),
    when: ['several'],
    rare: true,
    text: 'reads can be stale after a pause or a leader change',
    source: 'etcd pull request 22652',
  },
  {
    date: '2026-06-01',
    releases: until('3.5.31', '3.6.12'),
    when: ['learner'],
    text: 'a member update shows a learner as a voter',
    source: 'etcd issue 21694, pull requests 21736, 21737',
  },
  {
    date: '2026-03-20',
    releases: until('3.4.42', '3.5.28', '3.6.9'),
    when: ['several'],
    rare: true,
    text: 'reads can be stale after a pause or a leader change',
    source: 'etcd issue 20418, pull requests 21385, 21423, 21387, 21421, 21378, 21417',
  },
  {
    date: '2025-09-19',
    releases: until('3.4.38', '3.5.23', '3.6.5'),
    when: ['leases'],
    rare: true,
    text: 'a revoked lease can appear renewed',
    source: 'etcd pull requests 20813, 20616, 20615',
  },
  {
    date: '2025-07-09',
    releases: until('3.4.38', '3.5.22', '3.6.2'),
    rare: true,
    text: 'watches can miss events or receive wrong ones',
    source: 'etcd pull requests 20291, 20290, 20286',
  },
  {
    date: '2025-01-24',
    releases: until('3.4.36', '3.5.18'),
    rare: true,
    text: 'watches can miss events or receive wrong ones',
    source: 'etcd pull requests 19251, 19249',
  },
  {
    date: '2024-05-29',
    releases: until('3.4.32', '3.5.14'),
    rare: true,
    text: 'the revision can decrease after a crash during compaction',
    source: 'etcd issue 17780, pull requests 17864, 17865',
  },
  {
    date: '2024-03-29',
    releases: until('3.4.31', '3.5.13'),
    rare: true,
    text: 'watches can miss events or receive wrong ones',
    source: 'etcd pull requests 17610, 17612',
  },
];
