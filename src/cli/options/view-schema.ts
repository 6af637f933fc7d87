import * as z from 'zod';
import { type SavedView, type ViewKey, viewKeys, viewOptions } from '../../model/view/view-options.ts';
import { secondsFrom } from './seconds-schema.ts';

type Shape = { readonly [Key in ViewKey]: z.ZodOptional<z.ZodType<NonNullable<SavedView[Key]>>> };

/** What `view:` may hold, made from the table of its options. */
export const viewSchema = (ownMetrics: readonly string[]): z.ZodObject<Shape, z.core.$strict> =>
  z.strictObject(Object.fromEntries(viewKeys.map((key) => [key, schemaOf(key, ownMetrics).optional()])) as Shape);

function schemaOf(key: ViewKey, ownMetrics: readonly string[]): z.ZodType {
  const { holds, least = 0, takesOwnMetrics } = viewOptions[key];
  const own = takesOwnMetrics ? ownMetrics : [];
  if (holds === 'seconds') return secondsFrom(least);
  if (holds === 'switch') return z.boolean();
  if ('each' in holds)
    return z.strictObject(Object.fromEntries([...holds.each, ...own].map((name) => [name, z.boolean().optional()])));
  return z.literal([...holds, ...own]);
}
