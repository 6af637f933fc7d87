/** Adapts an object with a `close` method for `using` declarations. */
export const toDisposable = <T extends { readonly close: () => void }>(resource: T): T & Disposable =>
  Object.assign(resource, { [Symbol.dispose]: resource.close });
