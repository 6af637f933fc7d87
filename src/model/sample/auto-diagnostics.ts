/** Results of the diagnostics that etcdoc runs without being asked. They stay in every sample while their incident lasts. */
export type AutoDiagnostics = {
  /** Multi-second fdatasync calls in the log of the local member, oldest first. */
  readonly diskStalls?: readonly LoggedStall[] | undefined;
};

/** `at` is the end of the stall, in wall ms. */
export type LoggedStall = { readonly memberId: string; readonly at: number; readonly seconds: number };
