import type { setTimeout as realSetTimeout } from 'node:timers/promises';
import { vi } from 'vitest';
import type { watchMembers as realWatchMembers } from '../../../../src/collector/poll/watch-members.ts';
import type { createMemberClients as realCreateMemberClients } from '../../../../src/collector/transport/member-clients.ts';

// The copy of src/actions that load-actions.ts loads imports these in place of the real functions.

export const watchMembers = vi.fn<typeof realWatchMembers>();
export const createMemberClients = vi.fn<typeof realCreateMemberClients>();
/** Vitest's fake timers do not reach node:timers/promises. */
export const setTimeout = vi.fn<typeof realSetTimeout>();
