// @module-tag safety

import { describe, expect, test, vi } from 'vitest';
import { fillQuota } from '../../lab/clients/quota.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import { runProgram } from '../../lab/program/program.ts';
import { kustomize } from './kubectl.ts';
import { findTypeErrors } from './kubernetes-types.ts';
import { getOnlyObject, parseObjects } from './objects.ts';
import { getCronJobPod, getDaemonSetPod } from './pods.ts';

// The timeout allows for downloading kubectl first.
vi.setConfig({ testTimeout: 120_000 });

const folder = 'manifests/defrag-cronjob';
const distributions = ['rke2', 'k3s', 'kubeadm'] as const;

test('defaults to RKE2', async () => {
  expect(await kustomize(folder)).toBe(await kustomize(`${folder}/rke2`));
});

test('variants differ only in certificate paths and SELinux type', async () => {
  const all = await Promise.all(distributions.map((one) => kustomize(`${folder}/${one}`)));
  expect(new Set(all).size).toBe(distributions.length);
  expect(new Set(all.map((text) => text.replaceAll(/^( *path:) .*$|spc_t|rke2_service_t/gm, '$1'))).size).toBe(1);
});

describe.each(distributions)('defrag-cronjob/%s', (distribution) => {
  const rendered = kustomize(`${folder}/${distribution}`).then(parseObjects);
  const withCerts = kustomize(`manifests/with-certs/${distribution}`).then(parseObjects);

  test("is accepted by Kubernetes' own types", async () => {
    expect(await findTypeErrors(await rendered)).toBe('');
  });

  test('mounts the certificate that with-certs mounts, and nothing else', async () => {
    const [own, daemon] = [getCronJobPod(await rendered), getDaemonSetPod(await withCerts)];
    const isCertificate = ({ name }: { readonly name: string }) => name !== 'config' && name !== 'pod-logs';
    expect(own.pod.volumes).toEqual(daemon.pod.volumes?.filter(isCertificate));
    expect(own.container.volumeMounts).toEqual(daemon.container.volumeMounts?.filter(isCertificate));
  });

  test('is as restricted as the with-certs pod, with its own unprivileged service account', async () => {
    const [own, daemon] = [getCronJobPod(await rendered), getDaemonSetPod(await withCerts)];
    expect(own.pod.securityContext).toEqual(daemon.pod.securityContext);
    expect(own.container.securityContext).toEqual(daemon.container.securityContext);
    expect(own.pod.automountServiceAccountToken).toBe(false);
    expect((await rendered).map(({ kind }) => kind).sort()).toEqual(['CronJob', 'ServiceAccount']);
    expect(own.pod.serviceAccountName).toBe(getOnlyObject(await rendered, 'ServiceAccount').metadata.name);
  });
});

test('its command makes a full cluster writable again, if its history is compacted', async () => {
  const cluster = await startCluster({ members: 3, tls: 'mtls', quotaBytes: 16 * 2 ** 20 });
  try {
    const [member] = cluster.members;
    await fillQuota(cluster);
    await member?.api.deleteRange('etcdoc-lab/fill/');
    await member?.api.compact((await member.api.status()).revision);
    const { ca = '', cert = '', key = '' } = cluster.tls ?? {};
    const places = {
      'https://127.0.0.1:2379': cluster.endpoints[0] ?? '',
      '/etc/etcd-client/ca.crt': ca,
      '/etc/etcd-client/client.crt': cert,
      '/etc/etcd-client/client.key': key,
    };
    const { args = [] } = getCronJobPod(parseObjects(await kustomize(folder))).container;
    const here = (arg: string) => Object.entries(places).reduce((text, [pod, lab]) => text.replace(pod, lab), arg);
    const { code, stdout } = await runProgram(args.map(here));
    expect(code, stdout).toBe(0);
    expect(stdout).toMatch(/\nOK defrag: 3 members defragmented in /);
    expect(stdout).not.toContain('compacted');
    await member?.api.put('writable', new Uint8Array(1));
  } finally {
    await cluster.stop();
  }
});
