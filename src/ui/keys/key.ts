import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { Host } from '../host.ts';
import type { Area } from '../pane.ts';
import type { UiState } from '../state.ts';

/** What a key can read. It returns the next state, and calls nothing on the host that has an effect. */
export type KeyContext = Area & {
  readonly state: UiState;
  /** Undefined before the first sample. */
  readonly view: ClusterView | undefined;
  readonly diagnosis: Diagnosis;
  readonly host: Host;
};

/** Returns the reason why a key is disabled, or undefined if it is enabled. */
export type KeyGuard = (context: KeyContext) => string | undefined;

/** A key that works on every screen, as the help and the docs describe it. */
export type GlobalKey = {
  /** Names as returned by `parseKeyNames`, with the primary key first. */
  readonly keys: readonly string[];
  readonly help: string;
  /** Puts the key on the first page of the help, with this text. The other keys are on the second page. */
  readonly summary?: string;
  /** Only the docs list a rarely needed key, like the aliases. */
  readonly isRare?: true;
  /** Replaces the names of keys that are not aliases of each other. */
  readonly label?: string;
  readonly guard?: KeyGuard;
};

export type HelpGroup = 'panes' | 'members and writers' | 'charts and layout' | 'events' | 'time' | 'general';

/** The key that opens an overlay or zooms a pane. */
export type Opener = GlobalKey & {
  readonly group: HelpGroup;
  /** The help lists it before this key. By default, it comes last in its group. */
  readonly before?: string;
};

/** A key as the footer shows it. */
export type KeyHint = readonly [keys: string, label: string];

/** A key of one pane or overlay, which overrides the global one. A hint on its own points to a global key. */
export type LocalKey = BoundKey | { readonly hint: KeyHint };

export type BoundKey = {
  readonly keys: readonly string[] | 'all';
  readonly hint: KeyHint | undefined;
  readonly press: (key: string) => UiState;
  readonly guard?: KeyGuard;
};

export function findLocalKey(keys: readonly LocalKey[], name: string): BoundKey | undefined {
  return keys.filter((key) => 'keys' in key).find(({ keys: names }) => names === 'all' || names.includes(name));
}

export const requireSample: KeyGuard = ({ host }) => (host.monitor.newest < 0 ? 'there is no sample yet' : undefined);

export const requireMembers: KeyGuard = ({ view }) =>
  view && view.members.length + view.causes.length > 0 ? undefined : 'no member is known yet';

export const requireFilter: KeyGuard = ({ state }) =>
  state.filter === '' ? 'no filter is set; press / to set one' : undefined;

/** Binds Enter in a pane. */
export function bindOpenKey(label: string, press: () => UiState): LocalKey {
  return { keys: ['enter'], hint: ['Enter', label], press, guard: requireMembers };
}

/** The keys of a pane in which Enter only zooms. */
export const listZoomKeys = (): readonly LocalKey[] => [{ hint: ['Enter', 'details'] }];

export const backKey: LocalKey = { hint: ['Esc', 'back'] };
export const copyKey: LocalKey = { hint: ['y', 'copy'] };
export const chooseKeys: LocalKey = { hint: ['Up Down', 'choose'] };
export const scrollKeys: readonly LocalKey[] = [{ hint: ['Up Down', 'scroll'] }, { hint: ['g G', 'top, bottom'] }];
