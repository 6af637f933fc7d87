// Merged into src/ui/pane.ts
export * from '../pane.ts';
