// Merged into src/ui/run.tsx
export * from './run.tsx';
