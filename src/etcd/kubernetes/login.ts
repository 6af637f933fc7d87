import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import type { RequestOptions } from 'node:https';
import { basename, resolve } from 'node:path';
import { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import type { Cluster, User } from '@kubernetes/client-node/dist/config_types.js';
import { ExecCredentialPluginDeniedError } from '@kubernetes/client-node/dist/exec_credential_policy.js';
import { listProxiedHosts, readShellProxy } from '../../model/commands/proxy.ts';
import { readDespiteHang, readSecret } from '../../system/credential-file.ts';
import { awaitWithTimeout } from '../../system/deadline.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { describeFileError } from '../../system/input/input-error.ts';
import type { PemRole } from '../../system/pem/pem-files.ts';
import { errorMessage } from '../../text/errors.ts';
import { isKeyMaterial, redactSecrets } from '../../text/secrets.ts';
import { getUrlPort } from '../../util/address.ts';
import type { KubernetesAccess } from '../transport/connection.ts';
import { EtcdError } from '../transport/etcd-error.ts';
import { type KubeContext, readKubeContext } from './kubeconfig.ts';

/** What a request to the API server needs. `options` holds secrets. `server` has no user or password. */
export type ApiCredentials = { readonly context: string; readonly server: string; readonly options: RequestOptions };

export type Login = {
  /** Rejects with an EtcdError if the kubeconfig is unusable. */
  readonly readContext: () => Promise<KubeContext>;
  /** With `isInteractive`, a credential plugin can use the terminal. Rejects with an EtcdError. */
  readonly getCredentials: (options?: { readonly isInteractive?: boolean }) => Promise<ApiCredentials>;
  /** Discards the credentials, so that the next request reads the kubeconfig and runs its plugin again. */
  readonly invalidate: () => void;
};

const logins = new Map<KubernetesAccess, Login>();

/** All requests of a connection share one login, so that a credential plugin prompts only once. */
export const getLogin = (access: KubernetesAccess): Login =>
  logins.getOrInsertComputed(access, () => createLogin(access));

/** A plugin can open a browser, so a failed one does not run again immediately. */
const pluginRetryMs = 30_000;

function createLogin(access: KubernetesAccess): Login {
  let session: ReturnType<typeof openSession> | undefined;
  let pending: Promise<ApiCredentials> | undefined;
  let retryAt = Number.POSITIVE_INFINITY;
  const getSession = async () => {
    session ??= await runDeferredReads(() => openSession(readKubeContext(access), access.isChosen));
    return session;
  };
  const authenticate = async (isInteractive: boolean) => {
    try {
      const credentials = await (await getSession()).authenticate(isInteractive);
      retryAt = 0;
      return credentials;
    } catch (error) {
      retryAt = session?.hasPlugin ? performance.now() + pluginRetryMs : 0;
      session = undefined;
      throw error;
    }
  };
  return {
    readContext: async () => (await getSession()).context,
    getCredentials: ({ isInteractive = false } = {}) => {
      if (pending !== undefined && performance.now() < retryAt) return pending;
      retryAt = Number.POSITIVE_INFINITY;
      pending = authenticate(isInteractive);
      return pending;
    },
    invalidate: () => {
      session = undefined;
    },
  };
}

const pluginTimeoutMs = { background: 30_000, interactive: 300_000 };

/** The official client caches a plugin's credentials until they expire. */
function openSession(context: KubeContext, isChosen: boolean) {
  const server = new URL(context.cluster.server);
  const isPlain = server.protocol === 'http:';
  // Like kubectl, send no credentials without TLS.
  const user = isPlain ? { name: 'anonymous' } : adaptUser(context);
  if (user.exec && !isChosen) {
    const text = "the distribution's kubeconfig needs a credential plugin, which runs only if you pass --kubeconfig";
    throw new EtcdError('auth', text);
  }
  const proxy = context.cluster.proxyUrl ?? (isChosen && !isPlain ? findProxy(server) : undefined);
  // kubectl lets a SOCKS proxy resolve the server's name. The official client does that only for socks5h.
  const proxyUrl = proxy && String(proxy).replace(/^socks5:/i, 'socks5h:');
  const config = new KubeConfig();
  const cluster = { ...context.cluster, ...(proxyUrl && { proxyUrl }), ...(isPlain && { skipTLSVerify: true }) };
  // The official client would read these files with blocking calls.
  const loadFiles = () =>
    config.loadFromClusterAndUser(
      { ...cluster, ...inlineFile('ca', cluster.caFile) },
      { ...user, ...inlineFile('cert', user.certFile), ...inlineFile('key', user.keyFile) },
    );
  const authenticate = async (isInteractive: boolean): Promise<ApiCredentials> => {
    let plugin: ChildProcess | undefined;
    replacePluginSpawn(config, (command, args, options) => {
      plugin = spawnPlugin(command, args, options, { context, isInteractive });
      return plugin;
    });
    const options: RequestOptions = {};
    try {
      await runDeferredReads(loadFiles);
      if (user.exec) config.loadExecCredentialPluginPolicyFromKuberc();
      const timeoutMs = isInteractive ? pluginTimeoutMs.interactive : pluginTimeoutMs.background;
      await awaitWithTimeout(config.applyToHTTPSOptions(options), timeoutMs);
    } catch (error) {
      const text = plugin ? explainPluginFailure(plugin, context) : explainUnusableUser(error, context);
      plugin?.kill('SIGKILL');
      throw new EtcdError('auth', redactSecrets(text));
    }
    return { context: context.name, server: `${server.origin}${server.pathname.replace(/\/$/, '')}`, options };
  };
  return { context, hasPlugin: Boolean(user.exec), authenticate };
}

const inlineFile = (role: PemRole, path: string | undefined) =>
  path ? { [`${role}File`]: undefined, [`${role}Data`]: readDespiteHang(path).toString('base64') } : {};

/** Applies kubectl's rules where the official client has others. */
function adaptUser({ user, tokenFile, directory }: KubeContext): User {
  // A refresh would rotate the OIDC refresh token without saving it, so only the stored ID token is used.
  const token: unknown = tokenFile ? readTokenFile(tokenFile) : (user.token ?? user.authProvider?.config?.['id-token']);
  const base = { ...user, authProvider: undefined, exec: undefined };
  if (token) return { ...base, token: String(token).trim() };
  if (!user.exec) return base;
  const command = String(user.exec.command ?? '');
  return { ...base, exec: { ...user.exec, command: command.includes('/') ? resolve(directory, command) : command } };
}

function readTokenFile(path: string): string {
  try {
    return readSecret({ path }, 'token');
  } catch (error) {
    throw new EtcdError('auth', redactSecrets(errorMessage(error)));
  }
}

function findProxy(server: URL): string | undefined {
  const proxy = readShellProxy(process.env);
  const isProxied = listProxiedHosts(proxy, [`https://${server.hostname}:${getUrlPort(server)}`]).length > 0;
  const address = proxy && isProxied ? process.env[proxy.variable] : undefined;
  return address === undefined || address.includes('://') ? address : `http://${address}`;
}

type SpawnPlugin = (command: string, args: readonly string[] | undefined, options: SpawnOptions) => ChildProcess;

/** The official client has no public way to pass KUBERNETES_EXEC_INFO or the terminal to a plugin. */
function replacePluginSpawn(config: KubeConfig, execFn: SpawnPlugin): void {
  Object.assign(Reflect.get(config, 'execAuth'), { execFn });
}

type PluginRun = { readonly context: KubeContext; readonly isInteractive: boolean };

function spawnPlugin(...[command, args, options, run]: [...Parameters<SpawnPlugin>, PluginRun]): ChildProcess {
  const { apiVersion, interactiveMode, provideClusterInfo } = run.context.user.exec;
  const interactive = run.isInteractive && process.stdin.isTTY === true && interactiveMode !== 'Never';
  const spec = { interactive, ...(provideClusterInfo && { cluster: describeCluster(run.context.cluster) }) };
  const info = JSON.stringify({ apiVersion, kind: 'ExecCredential', spec });
  const plugin = spawn(command, args ?? [], {
    env: { ...(options.env ?? process.env), KUBERNETES_EXEC_INFO: info },
    stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'pipe'],
  });
  // A plugin prints its prompt or login URL on stderr. Later, that would overwrite the screen.
  if (run.isInteractive) plugin.stderr?.pipe(process.stderr, { end: false });
  const kill = () => plugin.kill();
  process.once('exit', kill);
  return plugin.once('close', () => process.off('exit', kill));
}

const describeCluster = ({ server, caData, skipTLSVerify, tlsServerName, proxyUrl }: Cluster) => ({
  server,
  'certificate-authority-data': caData,
  'insecure-skip-tls-verify': skipTLSVerify,
  'tls-server-name': tlsServerName,
  'proxy-url': proxyUrl,
});

/** The client's own error quotes the plugin's output, which can hold a token. */
function explainPluginFailure({ spawnfile, pid, exitCode, signalCode }: ChildProcess, { name }: KubeContext): string {
  const subject = `the credential plugin ${basename(spawnfile)} of context ${name}`;
  if (pid === undefined) return `${subject} cannot be started: install it, or add it to PATH`;
  let problem = exitCode === 0 ? 'returned no credentials' : `failed (${signalCode ?? `exit code ${exitCode}`})`;
  if (exitCode === null && signalCode === null) problem = 'did not finish';
  return `${subject} ${problem}: log in again, for example by running kubectl`;
}

function explainUnusableUser(error: unknown, { name }: KubeContext): string {
  if (error instanceof ExecCredentialPluginDeniedError)
    return `your kuberc does not allow the credential plugin of context ${name}`;
  const { path } = error as NodeJS.ErrnoException;
  if (path !== undefined && isKeyMaterial(path))
    return `context ${name} has a key or certificate in place of a path: use client-key-data, client-certificate-data or certificate-authority-data`;
  if (path !== undefined) return `cannot read ${path} for context ${name}: ${describeFileError(error)}`;
  return `the credentials of context ${name} are unusable: check them with kubectl`;
}
