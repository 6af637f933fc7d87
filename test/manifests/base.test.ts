import type { DaemonSet } from 'kubernetes-types/apps/v1.d.ts';
import type { ConfigMap, Service } from 'kubernetes-types/core/v1.d.ts';
import { describe, expect, test } from 'vitest';
import { parseConfig } from '../../src/cli/options/parse-config.ts';
import { findTypeErrors } from './kubernetes-types.ts';
import { getOnlyObject, parseObjects, readText } from './objects.ts';
import { getDaemonSetPod } from './pods.ts';

const objects = parseObjects(readText('manifests/etcdoc.yaml'));
const { pod, container } = getDaemonSetPod(objects);
const config = getOnlyObject<ConfigMap>(objects, 'ConfigMap').data?.['config.yaml'] ?? '';
const version = (JSON.parse(readText('package.json')) as { version: string }).version;

test('contains what the daemon needs and nothing that requires permissions', () => {
  expect(objects.map(({ kind }) => kind)).toEqual(['ServiceAccount', 'ConfigMap', 'Service', 'DaemonSet']);
  expect(new Set(objects.map(({ metadata }) => metadata.namespace))).toEqual(new Set(['kube-system']));
});

describe("Kubernetes' own types", () => {
  test('accept every object', async () => {
    expect(await findTypeErrors(objects)).toBe('');
  });

  test('reject unknown fields, wrong types and missing fields', async () => {
    const corrupt = (
      change: (daemonSet: { spec: { template: { spec: Record<string, unknown> }; selector?: object } }) => void,
    ) => {
      const copy = structuredClone(getOnlyObject(objects, 'DaemonSet'));
      change(copy as never);
      return copy;
    };
    const errors = await findTypeErrors([
      corrupt(({ spec }) => Object.assign(spec.template.spec, { hostNetwrok: true })),
      corrupt(({ spec }) => Object.assign(spec.template.spec, { terminationGracePeriodSeconds: '20' })),
      corrupt(({ spec }) => {
        delete spec.selector;
      }),
    ]);
    expect(errors).toContain('hostNetwrok');
    expect(errors).toContain("Type 'string' is not assignable to type 'number'");
    expect(errors).toContain("Property 'selector' is missing");
  });
});

test('the pod is unprivileged: no root, capabilities, token or write access', () => {
  expect(pod.automountServiceAccountToken).toBe(false);
  expect(pod.securityContext).toMatchObject({ runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } });
  expect(pod.securityContext?.runAsUser).toBeGreaterThan(0);
  expect(container.securityContext).toEqual({
    allowPrivilegeEscalation: false,
    readOnlyRootFilesystem: true,
    capabilities: { drop: ['ALL'] },
  });
  expect(pod.hostPID ?? pod.hostIPC ?? false).toBe(false);
  expect(pod.volumes?.filter(({ hostPath }) => hostPath)).toEqual([]);
  expect(container.volumeMounts?.every(({ readOnly }) => readOnly === true)).toBe(true);
});

test('selectors match labels', () => {
  const { spec } = getOnlyObject<DaemonSet>(objects, 'DaemonSet');
  expect(spec?.template.metadata?.labels).toMatchObject(spec?.selector.matchLabels ?? { none: '' });
  expect(spec?.template.metadata?.labels).toMatchObject(
    getOnlyObject<Service>(objects, 'Service').spec?.selector ?? { none: '' },
  );
});

test('one port everywhere: configuration, container, probes, service', () => {
  const settings = parseConfig(config, 'config.yaml');
  const listen = String(settings.getValue('serve.listen'));
  const ports = container.ports?.map(({ name, containerPort }) => ({ name, containerPort }));
  expect(ports).toEqual([{ name: 'http', containerPort: Number(listen.split(':').at(-1)) }]);
  expect(container.livenessProbe?.httpGet).toEqual({ path: '/livez', port: 'http' });
  expect(container.readinessProbe?.httpGet).toEqual({ path: '/readyz', port: 'http' });
  const [port] = getOnlyObject<Service>(objects, 'Service').spec?.ports ?? [];
  expect(port).toMatchObject({ name: 'http', targetPort: 'http', port: ports?.[0]?.containerPort });
});

test('the configuration is valid, metrics-only and mounted at the path in the arguments', () => {
  const settings = parseConfig(config, 'config.yaml');
  expect(settings.etcd).toEqual({ endpoints: [], metrics_urls: 'http://127.0.0.1:2381/metrics' });
  // The name resolves in the pod's namespace. With the host network, that needs this DNS policy.
  expect(settings.getValue('serve.peers')).toBe(getOnlyObject<Service>(objects, 'Service').metadata?.name);
  expect(pod.dnsPolicy).toBe('ClusterFirstWithHostNet');
  const mount = container.volumeMounts?.find(({ name }) => name === 'config');
  expect(container.args).toEqual(['serve', '--config', `${mount?.mountPath}/config.yaml`]);
  // A file that is mounted with subPath is never updated in a running pod.
  expect(mount?.subPath).toBeUndefined();
  expect(pod.volumes).toContainEqual({
    name: 'config',
    configMap: { name: getOnlyObject(objects, 'ConfigMap').metadata.name },
  });
});

test('references the current etcdoc version', () => {
  expect(container.image).toBe(`etcdoc:${version}`);
  const labels = getOnlyObject<DaemonSet>(objects, 'DaemonSet').spec?.template.metadata?.labels;
  expect(labels?.['app.kubernetes.io/version']).toBe(version);
});
