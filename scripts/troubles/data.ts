import type { Troubles } from './trouble.ts';

export const data: Troubles = {};
