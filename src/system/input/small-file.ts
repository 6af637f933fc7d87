// Merged into src/system/input/text.ts
export * from './text.ts';
