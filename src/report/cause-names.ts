import { type Cause, type CauseId, legacyCauseIds } from '../model/view/cause.ts';

export type NamedCause = { readonly cause: Cause; readonly name: string; readonly formerNameOf?: CauseId | undefined };

/** Lists every cause, then repeats renamed causes under their former names for backward compatibility. */
export function addCauseAliases(causes: readonly Cause[]): readonly NamedCause[] {
  const former = causes.flatMap((cause): NamedCause[] => {
    const name = legacyCauseIds[cause.cause];
    return name === undefined ? [] : [{ cause, name, formerNameOf: cause.cause }];
  });
  return [...causes.map((cause) => ({ cause, name: cause.cause })), ...former];
}
