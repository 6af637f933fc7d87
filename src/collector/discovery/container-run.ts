import { basename } from 'node:path';
import { isLoopback } from '../../model/basics/loopback.ts';
import { portOf } from '../../text/host.ts';
import type { EtcdSettings } from './evaluate-settings.ts';
import { type HostFiles, isThere } from './host-files.ts';
import { type Mount, pathOnHost } from './mounts.ts';
import { splitUrls } from './urls.ts';

type Variables = Readonly<Record<string, string>>;

/** What `docker run` starts, as the host sees it. */
export type ContainerRun = {
  /** The words behind the image. */
  readonly words: readonly string[];
  /** Only what is handed into the container. */
  readonly environment: Variables;
  /** The files of `--env-file`. */
  readonly environmentFiles: readonly string[];
  /** The path on the host; one that is not mounted begins with `container:`, and so is no path here. */
  readonly hostPath: (path: string) => string;
  /** The settings with the addresses at which the ports are published. */
  readonly published: (settings: EtcdSettings) => EtcdSettings;
};

/** ★ The programs whose `run` has the flags of Docker, and where each keeps its named volumes. */
const runtimes: Readonly<Record<string, string>> = {
  docker: '/var/lib/docker/volumes',
  podman: '/var/lib/containers/storage/volumes',
  nerdctl: '/var/lib/nerdctl/1935db59/volumes/default',
};

/** The flags of `run` that take no value. */
const switches =
  /^(?:-[ditPq]+|--(?:rm|rmi|detach|interactive|tty|init|privileged|read-only|read-only-tmpfs|replace|publish-all|quiet|sig-proxy|env-host|http-proxy|no-healthcheck|no-hosts|oom-kill-disable|disable-content-trust|tls-verify))$/;

/** The container that a command line runs; undefined when it runs none. `outer` is the environment of that command. */
export function containerRun(host: HostFiles, command: readonly string[], outer: Variables): ContainerRun | undefined {
  const program = command.findIndex((word) => Object.hasOwn(runtimes, basename(word)));
  const run = program < 0 ? -1 : command.indexOf('run', program);
  if (run < 0) return undefined;
  const { options, words } = optionsOf(command.slice(run + 1));
  const valuesOf = (...names: readonly string[]) =>
    options.flatMap(([name, value]) => (names.includes(name) ? value : []));
  const environmentFiles = valuesOf('--env-file');
  // Docker keeps the quotes of such a file.
  const lines = environmentFiles.flatMap((file) => host.text(file)?.split('\n') ?? []);
  const variables = [...lines, ...valuesOf('-e', '--env')].flatMap((line) => {
    const [, name, value = outer[name ?? '']] = /^\s*([A-Za-z_]\w*)(?:=(.*))?$/s.exec(line) ?? [];
    return name === undefined || value === undefined ? [] : [[name, value] as const];
  });
  const volumes = runtimes[basename(command[program] ?? '')];
  const mounts = [
    ...valuesOf('-v', '--volume').map((text) => text.split(':')),
    ...valuesOf('--mount').map(mountOf),
  ].flatMap(([source, inside]): Mount[] => {
    if (!source || !inside) return [];
    const outside = source.startsWith('/') ? source : `${volumes}/${source}/_data`;
    return [[inside, outside === source || isThere(host, outside) ? outside : `container:${inside}`]];
  });
  const isOfHost = valuesOf('--net', '--network').includes('host');
  return {
    words,
    environment: Object.fromEntries(variables),
    environmentFiles,
    hostPath: (path) => pathOnHost(mounts, path) ?? `container:${path}`,
    published: (settings) => (isOfHost ? settings : withPorts(settings, valuesOf('-p', '--publish'))),
  };
}

/** The flags before the image, and the words behind it. */
function optionsOf(all: readonly string[]) {
  const options: (readonly [name: string, value: string])[] = [];
  let at = 0;
  for (; all[at]?.startsWith('-'); at += 1) {
    const word = all[at] ?? '';
    if (switches.test(word)) continue;
    const [, name = word, value] = /^(--[^=]*|-.)(?:=?(.+)|=)?$/s.exec(word) ?? [];
    if (value === undefined && !word.endsWith('=')) at += 1;
    options.push([name, value ?? (word.endsWith('=') ? '' : (all[at] ?? ''))]);
  }
  return { options, words: all.slice(at + 1) };
}

/** Source and target of `type=bind,source=/a,target=/b`. */
const mountOf = (text: string): (string | undefined)[] =>
  [/(?:^|,)(?:source|src)=([^,]*)/, /(?:^|,)(?:target|destination|dst)=([^,]*)/].map((field) => field.exec(text)?.[1]);

/** A URL whose port is not published is left out: then the advertised ones count. */
function withPorts(settings: EtcdSettings, published: readonly string[]): EtcdSettings {
  const ports = published.map((text) => /^(?:(.+):)?(\d+)(?:-(\d+))?:(\d+)(?:-\d+)?(?:\/tcp)?$/.exec(text) ?? []);
  const outside = (url: URL): string[] =>
    ports.flatMap(([, address = '0.0.0.0', first, last = first, inside]) => {
      const port = Number(first) + portOf(url) - Number(inside);
      const listensOutward = /^(?:0\.0\.0\.0|\[::\])$/.test(url.hostname) || !isLoopback(url.hostname);
      const isReached = listensOutward && port >= Number(first) && port <= Number(last);
      return isReached ? `${url.protocol}//${address}:${port}` : [];
    });
  const names = ['listen-client-urls', 'listen-metrics-urls', 'listen-client-http-urls'];
  // Without the setting the image may have one of its own, and its clients expect the usual port.
  const inside: EtcdSettings = { 'listen-client-urls': 'http://0.0.0.0:2379', ...settings };
  return {
    ...settings,
    ...Object.fromEntries(names.map((name) => [name, splitUrls(inside[name]).flatMap(outside).join()])),
  };
}
