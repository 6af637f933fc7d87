// Merged into src/ui/header/header.tsx
export * from './header.tsx';
