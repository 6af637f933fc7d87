// Merged into src/collector/etcd-files/log-file.ts
export * from './log-file.ts';
