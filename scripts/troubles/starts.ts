import type { Troubles } from './trouble.ts';

export const starts: Troubles = {};
