import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { hasExited, killChild, removeAtExit, removeDirectory, startChild } from '../../../lab/children.ts';
import { findFreePort } from '../../../lab/cluster/ports.ts';
import { type ListeningServer, listen } from '../../../lab/fakes/listen.ts';
import { eventually } from '../../../lab/wait.ts';

/** An alert as Alertmanager's API lists it. */
type ListedAlert = {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly startsAt: string;
  readonly endsAt: string;
  readonly status: { readonly state: string };
};
type ForwardedAlert = Omit<ListedAlert, 'status'> & { readonly status: 'firing' | 'resolved' };

export type AlertmanagerServer = {
  readonly url: string;
  /** Lists the unresolved alerts with this name. */
  readonly active: (alertname: string) => Promise<readonly ListedAlert[]>;
  /** Lists the alerts with this name that Alertmanager sent to its webhook receiver, in order. */
  readonly forwarded: (alertname: string) => readonly ForwardedAlert[];
  readonly kill: () => Promise<void>;
  readonly start: () => Promise<void>;
  readonly remove: () => Promise<void>;
};

/**
 * Starts a real, unclustered Alertmanager on a free port. It forwards every alert without a group wait. `webConfig` is
 * the content of its file for TLS and basic authentication.
 */
export async function startAlertmanager(
  webConfig?: string,
  fetchApi: typeof fetch = fetch,
  inhibitRules: readonly object[] = [],
): Promise<AlertmanagerServer> {
  const program = 'prometheus-alertmanager';
  if (!(process.env.PATH ?? '').split(delimiter).some((folder) => existsSync(join(folder, program))))
    throw new Error(`${program} is not installed: it is in the Debian package of that name`);
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-alertmanager-'));
  removeAtExit(directory);
  const forwarded: ForwardedAlert[] = [];
  const receiver = await startReceiver((alerts) => forwarded.push(...alerts));
  writeFileSync(join(directory, 'config.yml'), buildConfig(receiver.url, inhibitRules));
  if (webConfig !== undefined) writeFileSync(join(directory, 'web.yml'), webConfig);
  const port = await findFreePort();
  const url = `${webConfig === undefined ? 'http' : 'https'}://127.0.0.1:${port}`;
  const log = join(directory, 'log');
  const args = [
    `--config.file=${join(directory, 'config.yml')}`,
    `--storage.path=${join(directory, 'data')}`,
    `--web.listen-address=127.0.0.1:${port}`,
    '--cluster.listen-address=',
    ...(webConfig === undefined ? [] : [`--web.config.file=${join(directory, 'web.yml')}`]),
  ];
  let child: ReturnType<typeof startChild> | undefined;

  const server: AlertmanagerServer = {
    url,
    async active(alertname) {
      const response = await fetchApi(`${url}/api/v2/alerts?filter=${encodeURIComponent(`alertname="${alertname}"`)}`);
      if (!response.ok) throw new Error(`Alertmanager responded with status ${response.status}`);
      return (await response.json()) as ListedAlert[];
    },
    forwarded: (alertname) => forwarded.filter(({ labels }) => labels.alertname === alertname),
    async kill() {
      if (child) await killChild(child);
    },
    async start() {
      const started = startChild(program, args, log);
      child = started;
      await eventually(() => server.active('none'), {
        label: 'Alertmanager to respond',
        failFast: () => {
          if (hasExited(started)) throw new Error(`Alertmanager exited: ${readFileSync(log, 'utf8').slice(-2_000)}`);
        },
      });
    },
    async remove() {
      await server.kill();
      await receiver.close();
      removeDirectory(directory);
    },
  };
  await server.start();
  return server;
}

const buildConfig = (receiver: string, inhibitRules: readonly object[]) => `
inhibit_rules: ${JSON.stringify(inhibitRules)}
route: { receiver: test, group_by: ['...'], group_wait: 0s, group_interval: 1s, repeat_interval: 1h }
receivers:
  - name: test
    webhook_configs: [{ url: '${receiver}/', send_resolved: true }]
`;

function startReceiver(onAlerts: (alerts: readonly ForwardedAlert[]) => void): Promise<ListeningServer> {
  return listen(
    createServer(async (request, response) => {
      let text = '';
      for await (const chunk of request.setEncoding('utf8')) text += chunk;
      onAlerts((JSON.parse(text) as { alerts: ForwardedAlert[] }).alerts);
      response.end();
    }),
  );
}
