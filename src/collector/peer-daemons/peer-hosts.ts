// Merged into src/collector/peer-daemons/peer-daemons.ts
export * from './peer-daemons.ts';
