import type * as z from 'zod';
import type { DeepReadonly } from '../../../util/deep-readonly.ts';

/**
 * The read-only type of a schema's result, with the comments of its fields. The schemas do not use zod's `readonly()`,
 * because it freezes every value at run time.
 */
export type Inferred<Schema extends z.ZodType> = DeepReadonly<z.output<Schema>>;
