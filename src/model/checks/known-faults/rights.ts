import { type Fault, until } from '../fault.ts';

/** ★ What can let in who has no right, newest first. */
export const rightsFaults: readonly Fault[] = [
  {
    date: '2026-11-18',
    releases: until('3.5.36'),
    when: ['users'],
    text: 'while the NOSPACE alarm is active, any user can delete keys and change users',
    source: 'etcd pull request 22386',
  },
  {
    date: '2026-07-23',
    releases: until('3.5.33', '3.6.14', '3.7.1'),
    when: ['users'],
    text: 'users can bypass authorization',
    source: 'CVE-2026-73499, GHSA-xg4h-6gfc-h4m8',
  },
  {
    date: '2026-07-01',
    releases: [
      ['3.5.8', '3.5.32'],
      ['3.6.0', '3.6.13'],
    ],
    when: ['revokedCertificates'],
    text: 'a revoked client certificate is accepted',
    source: 'GHSA-3wh4-j44w-pg92, etcd pull requests 22021, 22025',
  },
  {
    date: '2026-05-01',
    releases: until('3.4.44', '3.5.30', '3.6.11'),
    when: ['users'],
    text: 'users can bypass authorization',
    source: 'CVE-2026-44283, GHSA-x35m-3gp4-4fh5',
  },
  {
    date: '2026-03-20',
    releases: until('3.4.42', '3.5.28', '3.6.9'),
    when: ['users'],
    text: 'users can bypass authorization',
    source: 'CVE-2026-33413, CVE-2026-33343',
  },
  {
    date: '2023-05-11',
    releases: until('3.4.26', '3.5.9'),
    when: ['users'],
    text: 'users can bypass authorization',
    source: 'CVE-2023-32082, etcd pull requests 15814, 15815',
  },
];
