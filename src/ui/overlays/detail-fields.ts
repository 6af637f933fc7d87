// Merged into src/ui/overlays/detail.ts
export * from './detail.ts';
