// Merged into src/collector/wire/peer-port.ts
export * from './peer-port.ts';
