import type { ConfigMap } from 'kubernetes-types/core/v1.d.ts';
import type { Role, RoleBinding } from 'kubernetes-types/rbac/v1.d.ts';
import { describe, expect, test, vi } from 'vitest';
import { parseConfig } from '../../src/cli/options/parse-config.ts';
import { getEventNamespace } from '../../src/daemon/outputs/kubernetes-events.ts';
import { kustomize } from './kubectl.ts';
import { findTypeErrors } from './kubernetes-types.ts';
import { getOnlyObject, parseObjects, readText } from './objects.ts';
import { getDaemonSetPod } from './pods.ts';

// The timeout allows for downloading kubectl first.
vi.setConfig({ testTimeout: 120_000 });

const distributions = {
  rke2: [
    '/var/lib/rancher/rke2/server/tls/etcd/server-ca.crt',
    '/var/lib/rancher/rke2/server/tls/etcd/client.crt',
    '/var/lib/rancher/rke2/server/tls/etcd/client.key',
  ],
  k3s: [
    '/var/lib/rancher/k3s/server/tls/etcd/server-ca.crt',
    '/var/lib/rancher/k3s/server/tls/etcd/client.crt',
    '/var/lib/rancher/k3s/server/tls/etcd/client.key',
  ],
  kubeadm: [
    '/etc/kubernetes/pki/etcd/ca.crt',
    '/etc/kubernetes/pki/etcd/healthcheck-client.crt',
    '/etc/kubernetes/pki/etcd/healthcheck-client.key',
  ],
  k0s: [
    '/var/lib/k0s/pki/etcd/ca.crt',
    '/var/lib/k0s/pki/apiserver-etcd-client.crt',
    '/var/lib/k0s/pki/apiserver-etcd-client.key',
  ],
} as const;

test('the rendered base equals the single-file manifest', async () => {
  const sorted = (text: string) => parseObjects(text).toSorted((a, b) => a.kind.localeCompare(b.kind));
  expect(sorted(await kustomize('manifests/base'))).toEqual(sorted(readText('manifests/etcdoc.yaml')));
});

test('with-certs defaults to RKE2', async () => {
  expect(await kustomize('manifests/with-certs')).toBe(await kustomize('manifests/with-certs/rke2'));
});

describe.each(Object.entries(distributions))('with-certs/%s', (distribution, [ca, cert, key]) => {
  const rendered = kustomize(`manifests/with-certs/${distribution}`).then(parseObjects);
  const directories = ['kubeadm', 'rke2'].includes(distribution) ? [{ path: '/var/log/pods', type: 'Directory' }] : [];

  test("is accepted by Kubernetes' own types", async () => {
    expect(await findTypeErrors(await rendered)).toBe('');
  });

  test('mounts one certificate, its key and the CA certificate as separate read-only files', async () => {
    const { pod, container } = getDaemonSetPod(await rendered);
    const hostPaths = new Map(pod.volumes?.flatMap(({ name, hostPath }) => (hostPath ? [[name, hostPath]] : [])));
    const files = [ca, cert, key].map((path) => ({ path, type: 'File' }));
    expect([...hostPaths.values()]).toEqual([...files, ...directories]);
    const mounted = new Map(
      container.volumeMounts?.map(({ name, mountPath, readOnly }) => [
        mountPath,
        { path: hostPaths.get(name)?.path, readOnly },
      ]),
    );
    const { etcd = {} } = parseConfigMap(await rendered);
    expect(mounted.get(String(etcd?.ca_file))).toEqual({ path: ca, readOnly: true });
    expect(mounted.get(String(etcd?.cert_file))).toEqual({ path: cert, readOnly: true });
    expect(mounted.get(String(etcd?.key_file))).toEqual({ path: key, readOnly: true });
    expect(mounted.size).toBe(4 + directories.length);
  });

  test('mounts the pod logs read-only if etcd runs in a pod', async () => {
    const { container } = getDaemonSetPod(await rendered);
    expect(container.volumeMounts?.filter(({ name }) => name === 'pod-logs')).toEqual(
      directories.map(({ path }) => ({ name: 'pod-logs', mountPath: path, readOnly: true })),
    );
  });

  test('selects nodes by the labels etcd and control-plane', async () => {
    const { affinity } = getDaemonSetPod(await rendered).pod;
    const keys = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms.map(
      ({ matchExpressions }) => matchExpressions?.[0]?.key.split('/')[1],
    );
    expect(keys).toEqual(['etcd', 'control-plane']);
  });

  test('references no CA key or directory that contains one', async () => {
    const text = JSON.stringify(await rendered);
    expect(text).not.toMatch(/ca\.key|ca-key/);
    const hostPaths = getDaemonSetPod(await rendered).pod.volumes?.flatMap(({ hostPath }) => hostPath ?? []);
    expect(hostPaths?.filter(({ type }) => type !== 'File')).toEqual(directories);
  });

  test('runs as root without capabilities, in a pod as restricted as the base', async () => {
    const { pod, container } = getDaemonSetPod(await rendered);
    expect(pod.securityContext).toEqual({
      runAsNonRoot: false,
      runAsUser: 0,
      runAsGroup: 0,
      seLinuxOptions: { type: distribution === 'rke2' ? 'rke2_service_t' : 'spc_t' },
      seccompProfile: { type: 'RuntimeDefault' },
    });
    expect(container.securityContext).toEqual(
      getDaemonSetPod(parseObjects(readText('manifests/etcdoc.yaml'))).container.securityContext,
    );
    expect(pod.automountServiceAccountToken).toBe(false);
  });

  test('queries the local etcd over gRPC, on the port that the pod declares', async () => {
    const config = parseConfigMap(await rendered);
    expect(config.etcd).toMatchObject({ endpoints: 'https://127.0.0.1:2379' });
    const { container } = getDaemonSetPod(await rendered);
    expect(config.getValue('serve.listen')).toBe(`:${container.ports?.[0]?.containerPort}`);
  });
});

const logs = {
  rke2: '/var/lib/rancher/rke2/server/db/etcd/member/wal',
  k3s: '/var/lib/rancher/k3s/server/db/etcd/member/wal',
  kubeadm: '/var/lib/etcd/member/wal',
  k0s: '/var/lib/k0s/etcd/member/wal',
} as const;

describe.each(Object.entries(logs))('with-writes/%s', (distribution, log) => {
  const rendered = kustomize(`manifests/with-writes/${distribution}`).then(parseObjects);
  const base = kustomize(`manifests/with-certs/${distribution}`).then(parseObjects);

  test("is accepted by Kubernetes' own types", async () => {
    expect(await findTypeErrors(await rendered)).toBe('');
  });

  test('adds a read-only WAL mount at the expected path to the with-certs mounts', async () => {
    const [{ pod, container }, before] = [getDaemonSetPod(await rendered), getDaemonSetPod(await base)];
    expect(pod.volumes).toHaveLength((before.pod.volumes?.length ?? 0) + 1);
    expect(pod.volumes).toContainEqual({ name: 'etcd-log', hostPath: { path: log, type: 'Directory' } });
    const dataDir = container.env?.find(({ name }) => name === 'ETCDOC_DATA_DIR')?.value;
    expect(container.volumeMounts).toContainEqual({
      name: 'etcd-log',
      mountPath: `${dataDir}/member/wal`,
      readOnly: true,
    });
  });

  test('has an SELinux type that can list the WAL directory', async () => {
    const [{ pod }, before] = [getDaemonSetPod(await rendered), getDaemonSetPod(await base)];
    const type = distribution === 'rke2' ? 'rke2_service_db_t' : 'spc_t';
    expect(pod.securityContext).toEqual({ ...before.pod.securityContext, seLinuxOptions: { type } });
  });

  test("can read other users' files and has no other extra privilege", async () => {
    const [{ container }, before] = [getDaemonSetPod(await rendered), getDaemonSetPod(await base)];
    const { capabilities, ...others } = container.securityContext ?? {};
    const { capabilities: dropped, ...same } = before.container.securityContext ?? {};
    expect(others).toEqual(same);
    expect(capabilities).toEqual({ ...dropped, add: ['DAC_READ_SEARCH'] });
  });
});

describe('with-events', () => {
  const rendered = kustomize('manifests/with-events').then(parseObjects);

  test("is accepted by Kubernetes' own types", async () => {
    expect(await findTypeErrors(await rendered)).toBe('');
  });

  test('only permits creating Events in the namespace of node Events', async () => {
    const role = getOnlyObject<Role>(await rendered, 'Role');
    expect(role.rules).toEqual([{ apiGroups: ['events.k8s.io'], resources: ['events'], verbs: ['create'] }]);
    const node = getEventNamespace({ kind: 'Node', apiVersion: 'v1', name: 'n1', uid: 'n1' });
    const binding = getOnlyObject<RoleBinding>(await rendered, 'RoleBinding');
    expect([role.metadata?.namespace, binding.metadata?.namespace]).toEqual([node, node]);
    expect(binding.roleRef).toMatchObject({ kind: 'Role', name: role.metadata?.name });
    const { metadata } = getOnlyObject(await rendered, 'ServiceAccount');
    expect(binding.subjects).toEqual([{ kind: 'ServiceAccount', name: metadata.name, namespace: metadata.namespace }]);
  });

  test('enables the output in a pod that has the token and is as restricted as the base', async () => {
    expect(parseConfigMap(await rendered).serve).toMatchObject({ kubernetes_events: {}, listen: ':8080' });
    const { pod, container } = getDaemonSetPod(await rendered);
    const base = getDaemonSetPod(parseObjects(readText('manifests/etcdoc.yaml')));
    expect(pod).toMatchObject({ automountServiceAccountToken: true, serviceAccountName: 'etcdoc' });
    expect(pod.securityContext).toEqual(base.pod.securityContext);
    expect(container.securityContext).toEqual(base.container.securityContext);
    expect(container.env?.map(({ name }) => name).sort()).toEqual(['NODE_NAME', 'POD_NAME', 'POD_NAMESPACE']);
  });
});

function parseConfigMap(objects: Awaited<ReturnType<typeof parseObjects>>) {
  return parseConfig(getOnlyObject<ConfigMap>(objects, 'ConfigMap').data?.['config.yaml'] ?? '', 'config.yaml');
}
