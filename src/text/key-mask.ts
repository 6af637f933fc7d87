/** Returns the key to show in place of a stored one, or the same array if the key is shown as it is. */
export type KeyMask = (key: Uint8Array) => Uint8Array;

let activeMask: KeyMask | undefined;

/**
 * Applies a mask to the whole process until it is disposed. Each reader masks a key before it makes text of it, so that
 * nothing that is derived from the text, such as a prefix or a message, can show more.
 */
export function setKeyMask(mask: KeyMask): Disposable {
  activeMask = mask;
  return {
    [Symbol.dispose]: () => {
      activeMask = undefined;
    },
  };
}

export const hasKeyMask = (): boolean => activeMask !== undefined;

export const maskKey: KeyMask = (key) => activeMask?.(key) ?? key;
