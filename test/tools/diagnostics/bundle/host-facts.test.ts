import { expect, test } from 'vitest';
import { openHost } from '../../../../src/etcd/discovery/host-files.ts';
import { resolveTrustedPath } from '../../../../src/tools/diagnostics/bundle/host-facts.ts';

const links: Record<string, string> = {
  '/usr/bin/etcd': '../../opt/etcd/current',
  '/opt/etcd/current': '/srv/etcd',
  '/loop': '/loop',
};

const resolveWith = (path: string, changed = '', change = {}) =>
  resolveTrustedPath(
    {
      ...openHost(),
      readLink: (file) => links[file],
      stat: (file) => ({ uid: 0, mode: 0o755, ...(file === changed && change) }),
    },
    path,
  );

test('follows the links to a program of root', () => {
  expect(resolveWith('/usr/bin/etcd')).toBe('/srv/etcd');
  expect(resolveWith('/loop')).toBeUndefined();
});

test.each(['/', '/usr', '/usr/bin', '/opt', '/opt/etcd', '/srv', '/srv/etcd'])(
  'runs nothing if another user can change %s',
  (path) => {
    for (const change of [{ uid: 1500 }, { mode: 0o775 }, { mode: 0o757 }])
      expect(resolveWith('/usr/bin/etcd', path, change)).toBeUndefined();
  },
);
