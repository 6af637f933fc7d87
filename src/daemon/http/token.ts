// Merged into src/daemon/http/answer-requests.ts
export * from './answer-requests.ts';
