import type { PeerLinks } from '../inject/peer-links.ts';
import type { Authority } from './certificates.ts';
import type { AddressLayout } from './layout.ts';
import type { LabMember } from './member.ts';
import type { ClusterOptions } from './options.ts';

/** Paths of the client's PEM files. */
export type TlsFiles = { readonly ca: string; readonly cert: string; readonly key: string };

export type LabCluster = {
  readonly options: ClusterOptions;
  /** In joining order. Adding or removing a member mutates this array. */
  readonly members: LabMember[];
  /** The members' actual client URLs, which can differ from the advertised ones. */
  readonly endpoints: string[];
  /** Paths of the client's TLS files; undefined without TLS. */
  readonly tls: TlsFiles | undefined;
  readonly authority: Authority | undefined;
  readonly directory: string;
  readonly layout: AddressLayout;
  /** The connections between peers; undefined without `proxyPeers`. */
  readonly links: PeerLinks | undefined;
  /** The token for the lab's calls while authentication is enabled. */
  token: string | undefined;
  /** Never decreases, so that directories and hosts are not reused. */
  nextMemberIndex: number;
  readonly stop: () => Promise<void>;
};
