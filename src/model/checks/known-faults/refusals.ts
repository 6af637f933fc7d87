import { type Fault, until } from '../fault.ts';

/** ★ What can refuse a call that should work, newest first. */
export const refusals: readonly Fault[] = [
  {
    date: '2026-06-01',
    releases: [
      ['3.4.42', '3.5.0'],
      ['3.5.28', '3.5.32'],
      ['3.6.0', '3.6.12'],
    ],
    when: ['users'],
    text: 'only users with the root role can read member status',
    source: 'etcd issue 21663, pull requests 21815, 21811',
  },
  {
    date: '2026-05-01',
    releases: until('3.5.30', '3.6.11'),
    when: ['several'],
    text: 'no member can be added while another is down',
    source: 'etcd issue 21640, pull requests 21667, 21669',
  },
];
