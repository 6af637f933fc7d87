// Merged into src/inspect/keys/key-table.ts
export * from './key-table.ts';
