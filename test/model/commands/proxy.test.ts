import { describe, expect, test } from 'vitest';
import { createCommands } from '../../../src/model/commands/commands.ts';
import { listProxiedHosts, readShellProxy } from '../../../src/model/commands/proxy.ts';
import { formatStep } from '../../../src/model/core/step.ts';
import type { MonitorOptions } from '../../../src/model/monitor.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { assessCluster } from '../../../src/model/summary/verdict.ts';
import { simulateView } from '../causes/views.ts';

const url = 'http://me:secret@proxy:3128';

test.each([
  ['https://10.0.0.11:2379', '', true],
  ['http://0.0.0.0:2379', '', true],
  ['http://127.0.0.2:2379', '', false],
  ['http://localhost:2379', '', false],
  ['http://[::1]:2379', '', false],
  ['unix://etcd.sock:0', '', false],
  ['https://10.0.0.11:2379', '*', false],
  ['https://10.0.0.11:2379', 'a, 10.0.0.11', false],
  ['https://10.0.0.11:2379', '10.0.0.1,10.0.0.*,0.11', true],
  ['https://10.0.0.11:2379', '10.0.0.11:2379', false],
  ['https://10.0.0.11:2379', '10.0.0.11:2380', true],
  ['https://10.0.0.11:2379', '10.0.0.8/29', false],
  ['https://10.0.0.11:2379', '10.0.0.0/29,::/0,10.0.0.0/99', true],
  ['https://[fd00::2]:2379', 'FD00:0::2', false],
  ['https://[fd00::2]:2379', '[fd00::2]:2379', false],
  ['https://[fd00::2]:2379', 'fd00::/8', false],
  ['https://[fd00::2]:2379', 'fd01::/16', true],
  ['https://cp-1.example.org:2379', 'example.org', false],
  ['https://cp-1.example.org:2379', '*.Example.org:2379', false],
  ['https://cp-1.example.org:2379', 'ample.org,cp-1,10.0.0.0/8', true],
  ['https://example.org:2379', '.example.org', true],
])('%s with NO_PROXY=%s goes through the proxy: %s', (endpoint, NO_PROXY, isProxied) => {
  expect(listProxiedHosts(readShellProxy({ https_proxy: url, NO_PROXY }), [endpoint])).toHaveLength(isProxied ? 1 : 0);
});

test('gRPC reads only the HTTPS proxy variable, and prefers the uppercase exclusion list', () => {
  expect(readShellProxy({ HTTP_PROXY: url, ALL_PROXY: url, HTTPS_PROXY: '' })).toBeUndefined();
  expect(readShellProxy({ https_proxy: url, NO_PROXY: 'a', no_proxy: 'b' })).toEqual({
    variable: 'https_proxy',
    noProxy: 'a',
  });
});

describe('in a shell with a proxy', () => {
  const connection = { proxy: readShellProxy({ HTTPS_PROXY: url, NO_PROXY: 'a' }), exportedEndpoints: 3 };
  const simulateWithOptions = (options: Partial<MonitorOptions>) => simulateView(4, () => ({}), undefined, options);

  test('a notice gives the workaround even if the shell has the other exports', () => {
    const view = simulateWithOptions({ connection });
    const { badge, why, do: steps } = getDiagnosis(view);
    expect([badge.label, assessCluster(view, 'warning').exitCode]).toEqual(['NOTICE', 0]);
    expect(why.join()).toMatch(/context deadline exceeded.*does not cover b and c/);
    expect(steps.map(formatStep)).toEqual(['eval "$(etcdoc env)"  # adds the members to NO_PROXY']);
    expect(JSON.stringify(view.causes)).not.toContain('secret');
  });

  test('there is no notice if etcdctl runs in a pod', () => {
    expect(simulateWithOptions({ connection, distribution: 'kubeadm' }).causes).toEqual([]);
  });

  test('a long command bypasses the proxy for its target member', () => {
    const view = simulateWithOptions({});
    const commands = createCommands(undefined, connection, view);
    const [a, b] = view.members.map((member) => commands.etcdctl(member, 'member list').command);
    expect([a, b]).toEqual([
      'ETCDCTL_ENDPOINTS=https://a:2379 etcdctl member list',
      'NO_PROXY=b ETCDCTL_ENDPOINTS=https://b:2379 etcdctl member list',
    ]);
  });
});
