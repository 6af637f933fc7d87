import type { State } from '../gallery/state.ts';
import type { Expected } from '../incidents/expected.ts';

/** A trouble that people have reported in public, made on real members: a state of the gallery, and an incident with a recording. */
export type Trouble = State &
  Omit<Expected, 'name'> & {
    /** The public threads that tell of it: `etcd-io/etcd#2618`. */
    readonly reports: readonly string[];
    /** The incident that is the same trouble, where there is one: it is not recorded twice. */
    readonly sameAs?: string;
    /** Seconds after its end in which it may still be told, and why; 20 unless given. */
    readonly lingers?: readonly [seconds: number, why: string];
  };

export type Troubles = Readonly<Record<string, Trouble>>;
