// Merged into src/ui/ink/output.ts
export * from './output.ts';
