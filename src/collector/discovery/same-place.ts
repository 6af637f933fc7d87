// Merged into src/collector/discovery/discover.ts
export * from './discover.ts';
