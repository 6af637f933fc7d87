import { writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { createServer } from 'node:https';
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { dump } from 'js-yaml';
import { type WebSocket, WebSocketServer } from 'ws';
import { createAuthority, issueClientCert, issueServerCert } from '../cluster/certificates.ts';
import { listen } from './listen.ts';

/** `metricsUrl` is where a port-forward to port 2381 of this node leads. */
export type ApiNode = {
  readonly name: string;
  readonly metricsUrl: string;
  readonly address?: string;
  readonly cordoned?: boolean;
};

export type ApiServerState = {
  nodes: readonly ApiNode[];
  /** `managed` has no control-plane nodes, and `k3s-bare` no hostNetwork pods. */
  layout: 'kubeadm' | 'rke2' | 'k3s' | 'k3s-bare' | 'managed';
  /** Applies to new requests. `no-quorum` serves lists, but opens no tunnels. */
  health: 'ok' | 'no-quorum' | 'frozen' | 'down' | 'error';
  token: string;
  /** Rancher denies a rejected token with 403, as the user system:unauthenticated. */
  isRancher: boolean;
  forbidden: readonly ('pods' | 'nodes' | 'portforward')[];
  /** Open tunnels pass on a request once this has resolved. */
  released: Promise<void>;
};

export type LabApiServer = Awaited<ReturnType<typeof startApiServer>>;

/**
 * Serves the parts of the Kubernetes API that etcdoc uses, with TLS, tokens and client certificates. Its port-forward
 * follows kubeadm 1.34 with containerd, including the text of the error when nothing listens.
 */
export async function startApiServer(nodes: readonly ApiNode[]) {
  const defaults = {
    nodes,
    layout: 'rke2',
    health: 'ok',
    token: 'secret-token-1',
    isRancher: false,
    forbidden: [],
    released: Promise.resolve(),
  } as const;
  const state: ApiServerState = { ...defaults };
  /** `METHOD PATH?QUERY` of every request. */
  const requests: string[] = [];
  const authority = await createAuthority('kubernetes');
  const client = await issueClientCert(authority);
  const tls = {
    ...(await issueServerCert(authority)),
    ca: authority.pem,
    requestCert: true,
    rejectUnauthorized: false,
  };
  const webSockets = new WebSocketServer({ noServer: true });

  /** Returns the status code, or undefined if the request gets no response. */
  function authorize(request: IncomingMessage, resource: string): number | undefined {
    requests.push(`${request.method} ${decodeURIComponent(request.url ?? '')}`);
    if (state.health === 'error') return 500;
    if (state.health === 'down') request.socket.destroy();
    if (state.health !== 'ok' && !(state.health === 'no-quorum' && resource !== 'portforward')) return undefined;
    const hasToken = request.headers.authorization === `Bearer ${state.token}`;
    if (!hasToken && !(request.socket as TLSSocket).authorized) return 401;
    return state.forbidden.some((name) => name === resource) ? 403 : 200;
  }

  const server = createServer(tls, (request, response) => {
    const url = new URL(request.url ?? '', 'https://api');
    const status = authorize(request, url.pathname.split('/').at(-1) ?? '');
    if (status === 401 && state.isRancher)
      return void response
        .writeHead(403)
        .end(JSON.stringify({ message: 'User "system:unauthenticated" cannot get it' }));
    // Like some proxies, an error repeats the request's credentials.
    const error = { kind: 'Status', message: `rejected ${request.headers.authorization}` };
    if (status !== undefined) response.writeHead(status).end(JSON.stringify(status === 200 ? list(url, state) : error));
  });
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    const status = authorize(request, 'portforward');
    if (status === undefined) return;
    const url = new URL(request.url ?? '', 'https://api');
    const pod = listPods(state).find(({ metadata }) => url.pathname.endsWith(`/pods/${metadata.name}/portforward`));
    const node = state.nodes.find(({ name }) => name === pod?.spec.nodeName);
    if (status !== 200 || node === undefined) return void socket.end(`HTTP/1.1 ${node ? status : 404} Error\r\n\r\n`);
    const port = Number(url.searchParams.get('ports'));
    webSockets.handleUpgrade(request, socket, head, (webSocket) => forward(webSocket, node, port, state));
  });
  const { url, close } = await listen(server, 'https');
  const toBase64 = (text: string) => Buffer.from(text).toString('base64');
  const certificateUser = { 'client-certificate-data': toBase64(client.cert), 'client-key-data': toBase64(client.key) };
  const cluster = { server: url, 'certificate-authority-data': toBase64(authority.pem) };
  const closeTunnels = () => {
    for (const webSocket of webSockets.clients) webSocket.terminate();
  };

  return {
    url,
    state,
    requests,
    client,
    cluster,
    close,
    closeTunnels,
    /** Stalls the open tunnels until the returned function is called. */
    holdTunnels: () => {
      const { promise, resolve } = Promise.withResolvers<void>();
      state.released = promise;
      return resolve;
    },
    countTunnels: () => webSockets.clients.size,
    reset: () => {
      closeTunnels();
      Object.assign(state, defaults);
      requests.length = 0;
    },
    /** Writes a kubeconfig with the context `lab`. By default, its user has a client certificate. */
    writeKubeconfig: (path: string, user: object = certificateUser, clusterKeys: object = {}) => {
      const contexts = [{ name: 'lab', context: { cluster: 'lab', user: 'admin' } }];
      const entries = {
        clusters: [{ name: 'lab', cluster: { ...cluster, ...clusterKeys } }],
        users: [{ name: 'admin', user }],
      };
      writeFileSync(path, dump({ apiVersion: 'v1', kind: 'Config', 'current-context': 'lab', contexts, ...entries }));
      return path;
    },
  };
}

function listPods({ nodes, layout }: ApiServerState) {
  return nodes.flatMap(({ name: nodeName, address }) => {
    const toPod = (namespace: string, name: string, hostNetwork: boolean, command: readonly string[] = []) => ({
      metadata: { name: `${name}-${nodeName}`, namespace, labels: { component: name } },
      spec: { nodeName, hostNetwork, containers: [{ command }] },
      status: { phase: 'Running', hostIP: address },
    });
    const dns = toPod('kube-system', 'coredns', false);
    if (layout === 'k3s') return [dns, toPod('monitoring', 'node-exporter', true)];
    if (layout === 'k3s-bare' || layout === 'managed') return [dns];
    const flag = layout === 'kubeadm' ? '--listen-metrics-urls=http://127.0.0.1:2381' : '--config-file=/etcd/config';
    return [dns, toPod('kube-system', 'etcd', true, ['etcd', flag])];
  });
}

function list({ pathname, searchParams }: URL, state: ApiServerState) {
  const labels = searchParams.get('labelSelector');
  if (pathname.endsWith('/nodes')) {
    const hasRole = state.layout !== 'managed' && (state.layout !== 'kubeadm' || labels?.endsWith('/control-plane'));
    const toNode = ({ name, address, cordoned }: ApiNode) => ({
      metadata: { name },
      spec: { unschedulable: cordoned },
      status: { addresses: address ? [{ type: 'InternalIP', address }] : [] },
    });
    return { items: hasRole ? state.nodes.map(toNode) : [] };
  }
  const items = listPods(state).filter(
    ({ metadata, spec }) =>
      (pathname === '/api/v1/pods' || pathname === `/api/v1/namespaces/${metadata.namespace}/pods`) &&
      (labels === `component=${metadata.labels.component}` ||
        searchParams.get('fieldSelector')?.startsWith(`spec.nodeName=${spec.nodeName},`)),
  );
  return { items };
}

function forward(webSocket: WebSocket, node: ApiNode, port: number, state: ApiServerState): void {
  const send = (channel: number, data: Buffer) => webSocket.send(Buffer.concat([Buffer.of(channel), data]));
  for (const channel of [0, 1]) send(channel, Buffer.of(port & 0xff, port >> 8));
  const refuse = () => {
    const reason = `failed to connect to localhost:${port} inside namespace "0123", IPv4: dial tcp4 127.0.0.1:${port}: connect: connection refused`;
    send(1, Buffer.from(`error forwarding port ${port} to pod 0123, uid : ${reason} `));
    webSocket.close();
  };
  webSocket.on('error', () => undefined);
  if (port !== 2381) return void refuse();
  const target = new URL(node.metricsUrl);
  const socket: Socket = connect(Number(target.port), target.hostname);
  socket.on('error', (error: NodeJS.ErrnoException) => error.code === 'ECONNREFUSED' && refuse());
  socket.on('close', () => webSocket.close());
  socket.on('data', (data: Buffer) => send(0, data));
  webSocket.on('close', () => socket.destroy());
  webSocket.on('message', (message: Buffer) => {
    void state.released.then(() => socket.write(message.subarray(1)));
  });
}
