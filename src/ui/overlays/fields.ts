// Merged into src/ui/overlays/overlay.ts
export * from './overlay.ts';
