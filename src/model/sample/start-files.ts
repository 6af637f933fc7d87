/** Storage that does not survive every restart. `root-overlay` is the root file system of the host, or of etcdoc itself. */
export const volatileStorages = ['overlay', 'root-overlay', 'empty-dir', 'memory', 'deleted'] as const;

export const caFlags = ['trusted-ca-file', 'peer-trusted-ca-file'] as const;

/** The files that a running etcd needs at its next start. Paths are those that the process sees. */
export type StartFiles = {
  readonly volatileData?: VolatileData | undefined;
  readonly caFiles?: readonly CaFile[] | undefined;
};

export type VolatileData = { readonly storage: (typeof volatileStorages)[number]; readonly path: string };

export type CaFile = {
  readonly flag: (typeof caFlags)[number];
  readonly path: string;
  /** When the last certificate in the file expires, wall ms. */
  readonly notAfter: number;
  /** Some (`extended`) or all (`replaced`) of its certificates were not there when the process started. */
  readonly change?: 'extended' | 'replaced' | undefined;
};
