// Merged into src/diagnostics/server-log/of-etcd.ts
export * from './of-etcd.ts';
