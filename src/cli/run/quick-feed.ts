import { createStatusFeed, type OpenFeed } from '../../loop/feed.ts';
import { UsageError } from '../../text/errors.ts';
import type { ConnectionPlan } from '../options/connection-plan.ts';
import { createConnector } from '../options/read-connection.ts';

/** `--quick` sends each member one Status call and one read. */
export function createQuickFeed(plan: ConnectionPlan): OpenFeed {
  if (plan.endpoints.length === 0)
    throw new UsageError('--quick', 'it needs an endpoint, because metrics alone need a window', 'remove it');
  return createStatusFeed(createConnector(plan), { waitsForReads: true });
}
