// Merged into src/ui/ink/cells.ts
export * from './cells.ts';
