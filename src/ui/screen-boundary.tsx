// Merged into src/ui/pane-boundary.tsx
export * from './pane-boundary.tsx';
