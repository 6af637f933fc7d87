// Merged into src/collector/etcd-files/bolt/pages.ts
export * from './pages.ts';
