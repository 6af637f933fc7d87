// Merged into src/diagnostics/object/etcdctl-output.ts
export * from './etcdctl-output.ts';
