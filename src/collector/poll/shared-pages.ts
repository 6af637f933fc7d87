// Merged into src/collector/poll/shared-addresses.ts
export * from './shared-addresses.ts';
