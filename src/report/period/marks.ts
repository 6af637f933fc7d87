// Merged into src/report/period/figure.ts
export * from './figure.ts';
