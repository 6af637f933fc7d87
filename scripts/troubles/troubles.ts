import { addresses } from './addresses.ts';
import { clients } from './clients.ts';
import { data } from './data.ts';
import { ends } from './ends.ts';
import { hosts } from './hosts.ts';
import { membership } from './membership.ts';
import { starts } from './starts.ts';
import type { Troubles } from './trouble.ts';

/** ★ The troubles, by their names in the gallery and among the incidents. */
export const troubles: Troubles = { ...addresses, ...starts, ...ends, ...clients, ...membership, ...hosts, ...data };

/** Those that are incidents of their own. */
export const recordedTroubles = Object.entries(troubles).filter(([, { sameAs }]) => sameAs === undefined);
