import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { killChild, startChild } from '../../../lab/children.ts';
import { unpackFromSuite } from '../../../lab/servers/apt.ts';
import { resolveCachePath } from '../../../lab/servers/cache.ts';
import { eventually } from '../../../lab/wait.ts';
import type { LocalImage } from './local-image.ts';
import { type ProcessResult, runProcess } from './run-process.ts';

/** Docker Compose, connected to a podman service that has the image and serves the Docker API. */
export type Compose = {
  readonly run: (env: Readonly<Record<string, string>>, ...args: readonly string[]) => Promise<ProcessResult>;
  readonly stop: () => Promise<void>;
};

const unpacked = resolveCachePath('compose');
const project = join(import.meta.dirname, '../../../docker-compose.yml');

/** Starts the podman service on a socket in the image's directory. */
export async function startCompose(image: LocalImage): Promise<Compose> {
  if (!existsSync(unpacked)) await unpackFromSuite('trixie', ['docker-compose'], unpacked);
  const compose = join(unpacked, 'usr/libexec/docker/cli-plugins/docker-compose');
  const settings = join(image.directory, 'containers.conf');
  const socket = join(image.directory, 'engine.sock');
  // Higher limits need a capability that some machines do not grant.
  writeFileSync(settings, '[containers]\ndefault_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]\n');
  const { file, args } = image.podman(['system', 'service', '--time=0', `unix://${socket}`]);
  const service = [`CONTAINERS_CONF=${settings}`, file, ...args];
  const child = startChild('env', service, join(image.directory, 'engine.log'));
  try {
    await eventually(() => existsSync(socket), { label: 'the podman socket' });
  } catch (error) {
    await killChild(child);
    throw error;
  }
  return {
    run: (env, ...args) => {
      const variables = Object.entries({ ...env, DOCKER_HOST: `unix://${socket}` }).map((pair) => pair.join('='));
      return runProcess('env', [...variables, compose, '--file', project, ...args]);
    },
    stop: () => killChild(child, 'SIGTERM'),
  };
}
