// Merged into src/collector/host/local-hosts.ts
export * from './local-hosts.ts';
