// Merged into src/ui/charts/strip-chart.tsx
export * from './strip-chart.tsx';
