// Merged into src/ui/keys/key-row.ts
export * from './key-row.ts';
