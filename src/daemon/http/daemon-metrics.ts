// Merged into src/daemon/http/metrics-page.ts
export * from './metrics-page.ts';
