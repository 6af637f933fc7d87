// Merged into src/collector/poll/unknown-addresses.ts
export * from './unknown-addresses.ts';
