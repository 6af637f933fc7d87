// Merged into src/ui/header/verdict-line.ts
export * from './verdict-line.ts';
