/** What a connection from here to the peer port of a member has shown. */
export type PeerPortSample = { readonly at: number };
