// Merged into src/diagnostics/keyspace/measure-groups.ts
export * from './measure-groups.ts';
