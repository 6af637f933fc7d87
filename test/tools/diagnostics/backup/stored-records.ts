import type { EtcdClient } from '../../../../src/etcd/transport/grpc/etcd-client.ts';

export type StoredRecord = { readonly key: string; readonly value: string };

type RecordOptions = {
  readonly s3?: boolean;
  readonly error?: string;
  readonly nodeName?: string;
  readonly suffix?: string;
  readonly size?: string;
  readonly metadata?: object;
};

const startSeconds = Math.floor(Date.now() / 1000);

/** Builds an ETCDSnapshotFile as kube-apiserver stores it. Every field that etcdoc must discard contains "hidden". */
export function makeStoredRecord(node: string, ageHours: number, options: RecordOptions = {}): StoredRecord {
  const { s3 = false, error, nodeName = node, suffix = '', size = error === undefined ? '8192032' : '0' } = options;
  const seconds = startSeconds - ageHours * 3600;
  const time = new Date(seconds * 1000).toISOString().replace('.000', '');
  const snapshotName = `etcd-snapshot-${node}-${seconds}${suffix}`;
  const name = `${s3 ? 's3' : 'local'}-${snapshotName}-${error === undefined ? '41242b' : '0c9e1f'}`;
  const object = {
    apiVersion: 'k3s.cattle.io/v1',
    kind: 'ETCDSnapshotFile',
    metadata: { name, annotations: { 'etcd.rke2.cattle.io/snapshot-token-hash': 'hidden' }, ...options.metadata },
    spec: {
      location: `${s3 ? 's3' : 'file'}://hidden/${snapshotName}`,
      metadata: { 'provisioning-cluster-spec': 'hidden' },
      nodeName,
      ...(s3 && { s3: { bucket: 'safe', endpoint: 'hidden', endpointCA: 'hidden' } }),
      snapshotName,
    },
    status: {
      creationTime: time,
      readyToUse: error === undefined,
      size,
      ...(error !== undefined && { error: { message: error, time } }),
    },
  };
  return { key: `/registry/k3s.cattle.io/etcdsnapshotfiles/${name}`, value: JSON.stringify(object) };
}

/** Returns a fake client for an etcd that holds only these keys. */
export function serveRecords(stored: readonly StoredRecord[]): Pick<EtcdClient, 'values'> {
  return {
    values: async ({ key, end, limit, want }) => {
      const text = Buffer.from(key).toString();
      const found = stored.filter((other) => (end === undefined ? other.key === text : other.key.startsWith(text)));
      const kvs = found.slice(0, limit).map((other) => ({
        key: Buffer.from(other.key),
        value: Buffer.from(want === undefined ? other.value : ''),
        createRevision: 1n,
        modRevision: 1n,
        version: 1n,
        lease: 0n,
      }));
      return {
        from: { clusterId: '1', memberId: '1' },
        revision: 1n,
        count: found.length,
        kvs,
        more: found.length > limit,
      };
    },
  };
}
