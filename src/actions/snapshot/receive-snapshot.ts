// Merged into src/actions/snapshot/give-snapshot.ts
export * from './give-snapshot.ts';
