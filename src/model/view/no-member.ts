// Merged into src/model/view/member-order.ts
export * from './member-order.ts';
