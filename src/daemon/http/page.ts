import type { ExpositionFormat } from '../../report/metrics/exposition-format.ts';
import type { DaemonState } from '../state/daemon-state.ts';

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

export type PageClient = {
  readonly accept: string | undefined;
  /**
   * The client has the token or runs on this host. Any other client gets only states, ids and numbers, because the text
   * of a finding can name keys, namespaces, writers and files.
   */
  readonly isTrusted: boolean;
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
  /** Among the clients that are not trusted, only the members' hosts can read it. */
  readonly isForMembers?: true | undefined;
  /** Counts toward the limit on in-flight responses. */
  readonly isLarge?: true | undefined;
  readonly render: (data: PageData, client: PageClient) => PageResponse | Promise<PageResponse>;
};
