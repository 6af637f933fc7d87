// Merged into src/diagnostics/keyspace/keyspace.ts
export * from './keyspace.ts';
