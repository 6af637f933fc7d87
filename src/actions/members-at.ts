// Merged into src/actions/member-states.ts
export * from './member-states.ts';
