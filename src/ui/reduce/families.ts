// Merged into src/ui/reduce/log.ts
export * from './log.ts';
