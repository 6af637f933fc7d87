// Merged into src/collector/discovery/etcd-here.ts
export * from './etcd-here.ts';
