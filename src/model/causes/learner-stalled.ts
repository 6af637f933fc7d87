// Merged into src/model/causes/learner-not-promoted.ts
export * from './learner-not-promoted.ts';
