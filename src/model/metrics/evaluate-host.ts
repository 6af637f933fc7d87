// Merged into src/model/metrics/evaluate-recipe.ts
export * from './evaluate-recipe.ts';
