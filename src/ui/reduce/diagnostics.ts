// Merged into src/ui/reduce/overlay.ts
export * from './overlay.ts';
