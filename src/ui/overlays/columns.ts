// Merged into src/ui/overlays/view.ts
export * from './view.ts';
