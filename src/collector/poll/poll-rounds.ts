// Merged into src/collector/poll/member-polls.ts
export * from './member-polls.ts';
