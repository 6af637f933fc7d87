// Merged into src/collector/etcd-files/requests.ts
export * from './requests.ts';
