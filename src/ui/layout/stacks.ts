// Merged into src/ui/layout/layout.ts
export * from './layout.ts';
