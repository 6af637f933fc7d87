// Merged into src/collector/discovery/systemd/read-unit.ts
export * from './read-unit.ts';
