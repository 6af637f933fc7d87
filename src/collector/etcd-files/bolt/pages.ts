// Merged into src/collector/etcd-files/bolt/bolt-file.ts
export * from './bolt-file.ts';
