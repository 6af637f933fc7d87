// Merged into src/system/input/contents.ts
export * from './contents.ts';
