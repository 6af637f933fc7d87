// Merged into src/daemon/http/traffic.ts
export * from './traffic.ts';
