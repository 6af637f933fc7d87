// Merged into src/diagnostics/key-list/keys-in-cluster.ts
export * from './keys-in-cluster.ts';
