// Merged into src/collector/discovery/distributions/environment.ts
export * from './environment.ts';
