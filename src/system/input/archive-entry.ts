// Merged into src/system/input/open-file.ts
export * from './open-file.ts';
