import type { ExpositionFormat } from '../../report/metrics/exposition-format.ts';
import type { DaemonState } from '../state/daemon-state.ts';

/** The `Server` header. It identifies a peer daemon, because another program could be listening on that port. */
export const serverName = 'etcdoc';

/** Header of `/livez`: the id of the member on the daemon's host. */
export const memberHeader = 'etcdoc-member';

/** Set on `/livez` while the daemon cannot write its log, so that its peers take over the cluster alerts. */
export const silentHeader = 'etcdoc-silent';

export const contentTypes = {
  json: 'application/json; charset=utf-8',
  plain: 'text/plain; charset=utf-8',
  html: 'text/html; charset=utf-8',
} as const;

export type PageData = {
  readonly daemonState: DaemonState;
  readonly version: string;
  readonly pages: readonly HttpPage[];
  readonly renderMetrics: (format: ExpositionFormat) => Promise<Buffer>;
  /** The last raw sample of the local member, as text; undefined while there is none. */
  readonly memberPage: () => string | undefined;
};

export type PageResponse = {
  readonly status: number;
  readonly type: string;
  readonly body: string | Buffer;
  readonly headers?: Readonly<Record<string, string>> | undefined;
};

export type HttpPage = {
  readonly path: string;
  readonly description: string;
  /** Needs no token, because kubelet probes and browsers send none. Such a page must not show cluster data. */
  readonly isPublic?: true | undefined;
  /** Counts toward the limit on in-flight responses. */
  readonly isLarge?: true | undefined;
  readonly render: (data: PageData, accept: string | undefined) => PageResponse | Promise<PageResponse>;
};
