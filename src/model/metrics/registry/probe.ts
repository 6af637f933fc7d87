// Merged into src/model/metrics/registry/requests.ts
export * from './requests.ts';
