// Merged into src/ui/panes/alerts.tsx
export * from './alerts.tsx';
