/** Returns `fallback` if the synchronous `read` throws. */
export function tryOr<T, Fallback = T>(read: () => T, fallback: Fallback): T | Fallback {
  try {
    return read();
  } catch {
    return fallback;
  }
}
