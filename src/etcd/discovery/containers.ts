import { basename } from 'node:path';
import { getUrlPort, isLoopback } from '../../util/address.ts';
import { getNested, getOwn } from '../../util/json.ts';
import { type DiscoveryOutcome, toConfigFailure } from './candidate.ts';
import type { EtcdSettings } from './evaluate-settings.ts';
import { existsOnHost, type HostFiles } from './host-files.ts';
import { splitUrls } from './urls.ts';
import { readHostYaml, toFlagValue, toYamlList } from './yaml-values.ts';

type Variables = Readonly<Record<string, string>>;

/** The container that `docker run` starts, as seen from the host. */
export type ContainerRun = {
  /** The arguments after the image name. */
  readonly args: readonly string[];
  /** Only the variables that are passed into the container. */
  readonly environment: Variables;
  /** Lowest priority first. Those without a file are on the command line. */
  readonly variableSources: readonly { readonly file: string | undefined; readonly variables: Variables }[];
  readonly environmentFiles: readonly string[];
  /** Maps a container path to the host. An unmounted path gets the prefix `container:`, so it cannot be opened. */
  readonly toHostPath: (path: string) => string;
  /** Rewrites the listen URLs to the addresses where their ports are published. */
  readonly publishPorts: (settings: EtcdSettings) => EtcdSettings;
};

type ContainerMount = readonly [containerPath: string, hostPath: string];

type PodContainer = {
  readonly image: string | undefined;
  /** The command and its arguments. A shell script is a single argument. */
  readonly args: readonly string[];
  readonly environment: Variables;
  /** Where the container has a volume of any kind. */
  readonly mountPaths: readonly string[];
  /** Maps a container path to the host. An unmounted path is returned unchanged. */
  readonly toHostPath: (path: string) => string;
};

/** Runtimes with a Docker-compatible `run` command, and the directory of their named volumes. */
const volumeDirs: Readonly<Record<string, string>> = {
  docker: '/var/lib/docker/volumes',
  podman: '/var/lib/containers/storage/volumes',
  nerdctl: '/var/lib/nerdctl/1935db59/volumes/default',
};

const booleanFlags =
  /^(?:-[ditPq]+|--(?:rm|rmi|detach|interactive|tty|init|privileged|read-only|read-only-tmpfs|replace|publish-all|quiet|sig-proxy|env-host|http-proxy|no-healthcheck|no-hosts|oom-kill-disable|disable-content-trust|tls-verify))$/;

/** Returns undefined if the command runs no container. `hostEnv` is the environment of the command itself. */
export function parseContainerRun(
  host: HostFiles,
  command: readonly string[],
  hostEnv: Variables,
): ContainerRun | undefined {
  const programIndex = command.findIndex((arg) => Object.hasOwn(volumeDirs, basename(arg)));
  const runIndex = programIndex < 0 ? -1 : command.indexOf('run', programIndex);
  if (runIndex < 0) return undefined;
  const { options, args } = splitRunArgs(command.slice(runIndex + 1));
  const getValues = (...names: readonly string[]) =>
    options.flatMap(([name, value]) => (names.includes(name) ? value : []));
  const environmentFiles = getValues('--env-file');
  const variableSources = [
    ...environmentFiles.map((file) => ({ file, lines: host.text(file)?.split('\n') ?? [] })),
    { file: undefined, lines: getValues('-e', '--env') },
  ].map(({ file, lines }) => ({ file, variables: parseRunVariables(lines, hostEnv) }));
  const volumeDir = volumeDirs[basename(command[programIndex] ?? '')];
  const mounts = [
    ...getValues('-v', '--volume').map((text) => text.split(':')),
    ...getValues('--mount').map(parseMountOption),
  ].flatMap(([source, inside]): ContainerMount[] => {
    if (!source || !inside) return [];
    const outside = source.startsWith('/') ? source : `${volumeDir}/${source}/_data`;
    return [[inside, outside === source || existsOnHost(host, outside) ? outside : `container:${inside}`]];
  });
  const usesHostNetwork = getValues('--net', '--network').includes('host');
  return {
    args,
    environment: Object.assign({}, ...variableSources.map(({ variables }) => variables)) as Variables,
    variableSources,
    environmentFiles,
    toHostPath: (path) => resolveMountedPath(mounts, path) ?? `container:${path}`,
    publishPorts: (settings) =>
      usesHostNetwork ? settings : mapPublishedPorts(settings, getValues('-p', '--publish')),
  };
}

/** Docker does not strip quotes, and takes a name without a value from its own environment. */
function parseRunVariables(lines: readonly string[], hostEnv: Variables): Variables {
  const variables = lines.flatMap((line) => {
    const [, name, value = getOwn(hostEnv, name ?? '')] = /^\s*([A-Za-z_]\w*)(?:=(.*))?$/s.exec(line) ?? [];
    return name === undefined || value === undefined ? [] : [[name, value] as const];
  });
  return Object.fromEntries(variables);
}

/** Splits the arguments of `run` at the image name. */
function splitRunArgs(runArgs: readonly string[]) {
  const options: (readonly [name: string, value: string])[] = [];
  let index = 0;
  for (; runArgs[index]?.startsWith('-'); index += 1) {
    const arg = runArgs[index] ?? '';
    if (booleanFlags.test(arg)) continue;
    const [, name = arg, value] = /^(--[^=]*|-.)(?:=?(.+)|=)?$/s.exec(arg) ?? [];
    if (value === undefined && !arg.endsWith('=')) index += 1;
    options.push([name, value ?? (arg.endsWith('=') ? '' : (runArgs[index] ?? ''))]);
  }
  return { options, args: runArgs.slice(index + 1) };
}

/** Returns the source and target of `type=bind,source=/a,target=/b`. */
const parseMountOption = (text: string): (string | undefined)[] =>
  [/(?:^|,)(?:source|src)=([^,]*)/, /(?:^|,)(?:target|destination|dst)=([^,]*)/].map((field) => field.exec(text)?.[1]);

/** Drops listen URLs whose port is not published, so that the advertised URLs are used instead. */
function mapPublishedPorts(settings: EtcdSettings, published: readonly string[]): EtcdSettings {
  const ports = published.map((text) => /^(?:(.+):)?(\d+)(?:-(\d+))?:(\d+)(?:-\d+)?(?:\/tcp)?$/.exec(text) ?? []);
  const toPublishedUrls = (url: URL): string[] =>
    ports.flatMap(([, address = '0.0.0.0', first, last = first, inside]) => {
      const port = Number(first) + getUrlPort(url) - Number(inside);
      const listensOutward = /^(?:0\.0\.0\.0|\[::\])$/.test(url.hostname) || !isLoopback(url.hostname);
      const isReachable = listensOutward && port >= Number(first) && port <= Number(last);
      return isReachable ? `${url.protocol}//${address}:${port}` : [];
    });
  const names = ['listen-client-urls', 'listen-metrics-urls', 'listen-client-http-urls'];
  // The image can have its own default listen URL, so assume the standard port.
  const inside: EtcdSettings = { 'listen-client-urls': 'http://0.0.0.0:2379', ...settings };
  return {
    ...settings,
    ...Object.fromEntries(names.map((name) => [name, splitUrls(inside[name]).flatMap(toPublishedUrls).join()])),
  };
}

/** Maps a container path to the host. Returns undefined if no mount covers it. */
function resolveMountedPath(mounts: readonly ContainerMount[], path: string): string | undefined {
  // Where mounts are nested, the container sees the innermost one.
  const innermost = mounts
    .map((mount) => mount.map(trimTrailingSlashes))
    .toSorted(([a = ''], [b = '']) => b.length - a.length);
  const [inside, outside] =
    innermost.find(([mountPoint]) => path === mountPoint || path.startsWith(`${mountPoint}/`)) ?? [];
  return inside === undefined ? undefined : `${outside}${path.slice(inside.length)}`;
}

const trimTrailingSlashes = (path: string): string => path.replace(/(?<!\/)\/+$/, '');

/** Evaluates the first container of a static pod that has an argument matching `pattern`. */
export function evaluatePod(
  host: HostFiles,
  path: string,
  { pattern, noMatchReason }: { readonly pattern: RegExp; readonly noMatchReason: string },
  evaluate: (container: PodContainer) => DiscoveryOutcome,
): DiscoveryOutcome {
  const read = readHostYaml(host, path);
  if (read.state !== 'value') return toConfigFailure(path, read);
  const container = parsePodContainers(read.value).find(({ args }) => args.some((arg) => pattern.test(arg)));
  return container === undefined ? { state: 'unusable', reason: `${path} ${noMatchReason}` } : evaluate(container);
}

export function parsePodContainers(manifest: unknown): PodContainer[] {
  const volumes = new Map(readPairs(getNested(manifest, 'spec', 'volumes'), ['name'], ['hostPath', 'path']));
  return toYamlList(getNested(manifest, 'spec', 'containers')).map((container) => ({
    image: toFlagValue(getNested(container, 'image')),
    args: [...toYamlList(getNested(container, 'command')), ...toYamlList(getNested(container, 'args'))].flatMap(
      (arg) => toFlagValue(arg) ?? [],
    ),
    environment: Object.fromEntries(readPairs(getNested(container, 'env'), ['name'], ['value'])),
    mountPaths: readPairs(getNested(container, 'volumeMounts'), ['mountPath'], ['name']).map(([path]) =>
      trimTrailingSlashes(path),
    ),
    toHostPath: createPathMapper(readPairs(getNested(container, 'volumeMounts'), ['mountPath'], ['name']), volumes),
  }));
}

type TextPair = readonly [string, string];

/** Reads the values at two key paths from each list entry. Skips entries that lack either. */
const readPairs = (list: unknown, firstPath: readonly string[], secondPath: readonly string[]): TextPair[] =>
  toYamlList(list).flatMap((entry): TextPair[] => {
    const [first, second] = [toFlagValue(getNested(entry, ...firstPath)), toFlagValue(getNested(entry, ...secondPath))];
    return first === undefined || second === undefined ? [] : [[first, second]];
  });

function createPathMapper(mounts: readonly TextPair[], volumes: ReadonlyMap<string, string>): (path: string) => string {
  const hostMounts = mounts.flatMap(([inside, volume]): ContainerMount[] => {
    const outside = volumes.get(volume);
    return outside === undefined ? [] : [[inside, outside]];
  });
  return (path) => resolveMountedPath(hostMounts, path) ?? path;
}
