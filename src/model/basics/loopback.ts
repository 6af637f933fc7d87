/** Matches localhost, 127.0.0.0/8 and ::1, and also 0.0.0.0 and ::, which connect to the local machine too. */
export function isLoopback(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|0\.0\.0\.0|::1?|\[::1?\])$/i.test(host);
}
