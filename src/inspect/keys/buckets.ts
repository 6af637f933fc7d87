// Merged into src/inspect/keys/keys-in-file.ts
export * from './keys-in-file.ts';
