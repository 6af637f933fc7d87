// Merged into src/collector/etcd-files/who-wrote.ts
export * from './who-wrote.ts';
