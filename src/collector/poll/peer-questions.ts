// Merged into src/collector/poll/peer-ports.ts
export * from './peer-ports.ts';
