// Merged into src/collector/etcd-files/key-place.ts
export * from './key-place.ts';
