import { certificateFaults } from './certificates.ts';
import { clientFaults } from './clients.ts';
import { dataFaults } from './data.ts';
import { endpointFaults } from './endpoints.ts';
import type { Expectation, Fault } from './fault.ts';
import { hostFaults } from './hosts.ts';
import { membershipFaults } from './membership.ts';
import { networkFaults } from './network.ts';
import { processFaults } from './processes.ts';
import { routineOperations } from './routine.ts';

export const faults = {
  ...routineOperations,
  ...processFaults,
  ...hostFaults,
  ...networkFaults,
  ...dataFaults,
  ...clientFaults,
  ...membershipFaults,
  ...endpointFaults,
  ...certificateFaults,
};

export type NamedFault = Fault & { readonly name: string };
export type Incident = NamedFault & { readonly expected: Expectation };
export type GalleryFault = NamedFault & Required<Pick<Fault, 'headline'>>;

export const catalogue: readonly NamedFault[] = Object.entries(faults).map(([name, fault]) => ({ name, ...fault }));
export const incidents = catalogue.filter((fault): fault is Incident => fault.expected !== undefined);
export const galleryFaults = catalogue.filter((fault): fault is GalleryFault => fault.headline !== undefined);
export const demoFaults = catalogue.filter(({ isInDemo }) => isInDemo);

type Named = Pick<NamedFault, 'name' | 'aliases'>;

export function listNames({ name, aliases = [] }: Named): string[] {
  return [name, ...aliases];
}

/** Looks up a name or alias. The error lists the valid ones. */
export function findByName<T extends Named>(candidates: readonly T[], name: string): T {
  const found = candidates.find((candidate) => listNames(candidate).includes(name));
  if (found !== undefined) return found;
  const valid = candidates.map((candidate) => listNames(candidate).join('|'));
  throw new Error(`unknown name "${name}"; use one of ${valid.join(', ')}`);
}

/** Returns the named candidates, or all of them if there are no names. */
export function selectByName<T extends Named>(candidates: readonly T[], names: readonly string[]): readonly T[] {
  return names.length === 0 ? candidates : names.map((name) => findByName(candidates, name));
}
