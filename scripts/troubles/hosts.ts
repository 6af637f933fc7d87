import type { Troubles } from './trouble.ts';

export const hosts: Troubles = {};
