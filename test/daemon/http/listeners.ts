import { onTestFinished } from 'vitest';
import { type HttpListener, type ListenerOptions, openListener } from '../../../src/daemon/http/listener.ts';
import type { DaemonState } from '../../../src/daemon/state/daemon-state.ts';

/** Opens a listener on a free port, and closes it after the test. */
export async function openTestListener(
  daemonState: DaemonState,
  {
    memberPage = () => undefined,
    isMemberHost = () => false,
    ...options
  }: Partial<ListenerOptions> & {
    memberPage?: () => string | undefined;
    isMemberHost?: (address: string) => boolean;
  } = {},
): Promise<HttpListener & { url: string; port: number }> {
  const listener = await openListener(
    { listen: { host: '127.0.0.1', port: 0 }, version: '9.9.9', ...options },
    daemonState,
    {
      memberPage,
      isMemberHost,
    },
  );
  onTestFinished(async () => void (await listener.close(0)));
  const { port } = listener.address;
  return { ...listener, port, url: `http${options.tls ? 's' : ''}://127.0.0.1:${port}` };
}
