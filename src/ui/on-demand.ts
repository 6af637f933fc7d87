// Merged into src/ui/effects.ts
export * from './effects.ts';
