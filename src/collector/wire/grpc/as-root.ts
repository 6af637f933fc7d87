import { EtcdError } from '../etcd-error.ts';
import { isDenied } from './rpc-error-text.ts';

/** Waits for a call that only some users may make, and says so to the others. */
export async function asRoot<T>(call: Promise<T>): Promise<T> {
  try {
    return await call;
  } catch (error) {
    if (!isDenied(error)) throw error;
    const { message, grpcCode } = error;
    const text = `this requires a user with the root role (--user): ${message}`;
    throw new EtcdError('auth', text, { cause: error, ...(grpcCode !== undefined && { grpcCode }) });
  }
}
