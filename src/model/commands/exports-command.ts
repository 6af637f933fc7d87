// Merged into src/model/commands/etcdctl.ts
export * from './etcdctl.ts';
