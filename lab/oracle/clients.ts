import type { LabMember } from '../cluster/member.ts';
import type { ClientLog, Truth } from './truth.ts';

type Clients = Pick<Truth, 'acknowledgedAt' | 'clients'> & { readonly stop: () => void };

const key = '/probe';

/** Writes and reads through every member once per second, and watches the key through each. */
export function startClients(members: readonly LabMember[]): Clients {
  const acknowledgedAt: number[] = [];
  const clients: Record<string, ClientLog> = {};
  const ticks = members.map(({ name, api }) => {
    const reads: [number, number | null][] = [];
    const eventsAt: number[] = [];
    clients[name] = { reads, eventsAt };
    let isWatching = false;
    const read = async () => {
      const at = Date.now();
      reads.push([
        at,
        await api.range(key).then(
          () => Date.now() - at,
          () => null,
        ),
      ]);
    };
    const watch = async () => {
      isWatching = true;
      await api.watch(key, () => eventsAt.push(Date.now()));
      isWatching = false;
    };
    const write = () => api.put(key, 'x', 8000).then(() => acknowledgedAt.push(Date.now()));
    return () => Promise.allSettled([write(), read(), isWatching || watch()]);
  });
  const timer = setInterval(() => Promise.all(ticks.map((tick) => tick())), 1000);
  return { acknowledgedAt, clients, stop: () => clearInterval(timer) };
}
