// Merged into src/collector/etcd-files/node-objects.ts
export * from './node-objects.ts';
