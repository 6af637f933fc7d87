// Merged into src/system/guarded-fs/guarded-fs.ts
export * from './guarded-fs.ts';
