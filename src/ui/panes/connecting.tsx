// Merged into src/ui/header/status.tsx
export * from '../header/status.tsx';
