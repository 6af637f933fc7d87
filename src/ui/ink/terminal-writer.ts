// Merged into src/ui/ink/frame-update.ts
export * from './frame-update.ts';
