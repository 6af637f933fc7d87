import type { KeyWithValue } from '../../collector/wire/grpc/etcd-client.ts';

/** A key with its value, as far as its source knows them. */
export type StoredKey = Pick<KeyWithValue, 'value'> &
  Partial<KeyWithValue> & {
    /** Undefined where a value comes alone. */
    readonly key: string | undefined;
  };
