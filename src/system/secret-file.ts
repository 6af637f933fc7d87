// Merged into src/system/named-file.ts
export * from './named-file.ts';
