// Merged into src/collector/wire/etcd-error.ts
export * from './etcd-error.ts';
