// Merged into src/inspect/snapshot/unpack-snapshot.ts
export * from './unpack-snapshot.ts';
