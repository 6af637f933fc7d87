// Merged into src/collector/discovery/systemd/unit-text.ts
export * from './unit-text.ts';
