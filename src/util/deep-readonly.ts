/** Makes the fields, arrays and tuples of plain data read-only at every depth. */
export type DeepReadonly<T> = T extends object ? { readonly [Name in keyof T]: DeepReadonly<T[Name]> } : T;
