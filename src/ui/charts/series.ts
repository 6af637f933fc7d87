// Merged into src/ui/charts/line-chart.tsx
export * from './line-chart.tsx';
