// Merged into src/model/checks/requests-refused.ts
export * from './requests-refused.ts';
