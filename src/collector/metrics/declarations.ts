import { getOrCreate } from '../../model/basics/get-or-create.ts';
import type { Declarations } from '../../model/metrics/families.ts';

/** The families that a metrics page declares, with their types and their help. */
export function declarationsOf(page: Buffer): Declarations {
  const declared = new Map<string, Record<string, string>>();
  for (const [, what = '', name = '', text = ''] of page.toString().matchAll(/^# (HELP|TYPE) ([\w:]+) ?(.{0,500})/gm))
    getOrCreate(declared, name, (): Record<string, string> => ({}))[what.toLowerCase()] = text.trim();
  return declared;
}
